/** The rehearsal tells a mistake in the setup from a finding, and never hides one. In simulated time. */
import { describe, expect, test } from 'vitest';
import type { Completion, Invocation } from '../../src/history/event.ts';
import { phaseStart } from '../../src/history/history.ts';
import { readHistory } from '../../src/history/read/read.ts';
import { workloads } from '../../src/workloads/catalogue.ts';
import { runStore } from '../broken-stores/run-store.ts';
import { brokenStores, except, healthy, type Store, unavailable, wrongNode } from '../broken-stores/stores.ts';

const custom = { clientIsKnown: false, timeLimit: '600ms' };
const conflict: Completion = { type: 'fail', error: 'status 409' };
const forbidden: Completion = { type: 'fail', error: 'status 403', errorCode: 'unlisted-status' };
const isOfRehearsal = ({ key }: Invocation) => Number(key) >= 1_000_500_000;

/** Rejects a write to a key that has a value. */
const immutable: Store = ({ create }) => {
  const state = create();
  return ({ invocation }) => {
    const exists =
      invocation.f === 'write' && (state({ ...invocation, f: 'read', value: null }).value ?? null) !== null;
    return exists ? conflict : state(invocation);
  };
};

describe('a store with immutable keys', () => {
  test.each(['write-once', 'recreate'].flatMap(workload => [true, false].map(known => [workload, known] as const)))(
    'passes %s (known client: %s)',
    async (workload, clientIsKnown) => {
      const result = await runStore(immutable, { ...custom, workload, clientIsKnown });
      expect(result).toMatchObject({ exit: 0, liveness: { stats: { status: 'probed' } } });
    },
  );

  test.each(['rw-kv', 'lin-kv'])(
    'gets the request, the response and the cure for %s, before any fault',
    async workload => {
      const { exit, error, directory } = await runStore(immutable, { ...custom, workload });
      expect([exit, error?.code]).toEqual([64, 'CONTROL_FAILED']);
      expect(error?.message).toMatch(/<- write .*\n.*-> .*409/);
      expect(error?.hint).toContain('write-once');
      expect(readHistory(directory.history).faults).toEqual([]);
    },
  );

  test.each([{}, { rate: 20, timeLimit: '2s', faultsMs: [[100, 300]] }])(
    'is not accused with a known client either, however little the workload did before the fault: %j',
    async options => {
      const { exit, error, violations } = await runStore(immutable, { workload: 'rw-kv', ...options });
      expect([exit, error?.code, violations]).toEqual([64, 'CONTROL_FAILED', []]);
    },
  );

  test('keeps its verdict if liveness is waived', async () => {
    expect((await runStore(immutable, { ...custom, workload: 'rw-kv', liveness: 'waived' })).exit).toBe(0);
  });
});

describe('a node', () => {
  test.each(['rw-kv', 'write-once', 'lww-map', 'g-set', 'g-counter'])(
    'that rejects what its peers serve is named: %s',
    async workload => {
      const store = except(({ node }) => (node === 'n1' ? forbidden : undefined));
      const { exit, error } = await runStore(store, { ...custom, workload });
      expect([exit, error?.code]).toEqual([64, 'STORE_NOT_SET_UP']);
      expect(`${error?.message} ${error?.hint}`).toMatch(/n1 -> .*403.*remove n1/s);
    },
  );

  test.each(['lin-kv', 'g-set', 'g-counter'])('that rejects reads hides no loss on the others: %s', async workload => {
    const store: Store = reference => {
      const forgetful = brokenStores['forgets once'](reference);
      return request => (request.node === 'n3' && !request.writes ? forbidden : forgetful(request));
    };
    const { exit, error } = await runStore(store, { ...custom, workload });
    expect([exit, error?.code]).toEqual([1, 'STORE_NOT_SET_UP']);
  });

  test('that rejects reads gets no further request, and no fault', async () => {
    const store = except(({ node }) => (node === 'n1' ? forbidden : undefined));
    const { directory, facts } = await runStore(store, { ...custom, workload: 'lin-kv' });
    const history = readHistory(directory.history);
    const later = [...history.operations].filter(({ call }) => call > phaseStart(history, 'main').index);
    expect(new Set(later.map(({ node }) => node))).toEqual(new Set(['n2', 'n3']));
    expect([history.faults, facts.skipped.length]).toEqual([[], 1]);
  });

  test('that only the rehearsal has asked is a finding if it stays silent after a fault', async () => {
    const { exit, violations } = await runStore(brokenStores['one silent replica'], {
      workload: 'lin-kv',
      concurrency: 2,
    });
    expect([exit, violations]).toEqual([1, ['no-answer']]);
  });

  test.each(['g-set', 'g-counter', 'broadcast'])(
    'that was never joined is a mistake in the setup: %s',
    async workload => {
      const { exit, error } = await runStore(brokenStores['one empty replica'], { ...custom, workload });
      expect([exit, error?.code]).toEqual([64, 'STORE_NOT_SET_UP']);
    },
  );

  test('that misses only the first update is a finding', async () => {
    const store: Store = ({ create }) => {
      const [primary, replica] = [create(), create()];
      let count = 0;
      return ({ node, invocation, writes }) => {
        if (writes && count++ > 0) replica(invocation);
        return (node === 'n3' && !writes ? replica : primary)(invocation);
      };
    };
    expect(await runStore(store, { ...custom, workload: 'g-set' })).toMatchObject({ exit: 1, error: null });
  });

  test('may be a follower, or get ready late', async () => {
    const follower = except(({ node }) => (node === 'n2' ? undefined : wrongNode));
    const late = except(({ node, nowMs }) => (node === 'n3' && nowMs < 700 ? unavailable : undefined));
    for (const store of [follower, late])
      expect((await runStore(store, { ...custom, workload: 'lin-kv' })).exit).toBe(0);
  });
});

describe('an operation that never works, even on the fresh store', () => {
  const failures = {
    'is unsupported': { type: 'fail', error: 'no such command', errorCode: 'not-supported' },
    'is rejected': { type: 'fail', error: 'status 400' },
    'has an unknown outcome': { type: 'info', error: 'status 500' },
  };
  const rows = workloads.flatMap(({ name, functions }) =>
    functions.flatMap(f => Object.keys(failures).flatMap(how => [true, false].map(known => [name, f, how, known]))),
  );
  const runWithout = (workload, f, how, clientIsKnown) => {
    const store = except(({ invocation }) => (invocation.f === f ? failures[how] : undefined));
    // The self-test of a client rejects before the run has a history.
    const ofSelfTest = error => ({ exit: error.exit, violations: [], error });
    return runStore(store, { workload, clientIsKnown, timeLimit: '600ms' }).catch(ofSelfTest);
  };

  test.each(rows)('neither passes nor fails %s: %s %s (known client: %s)', async (...row) => {
    const { exit, violations } = await runWithout(...row);
    expect([[2, 3, 64].includes(exit), violations]).toEqual([true, []]);
  });

  test.each(['sharded-set', 'kafka-txn'])(
    'is shown with its response if only the end of %s needs it',
    async workload => {
      const { exit, error } = await runWithout(workload, 'read', 'is rejected', true);
      expect([exit, error?.code]).toEqual([64, 'CONTROL_FAILED']);
      expect(`${error?.message} ${error?.hint}`).toMatch(/<- read.*-> .*status 400.*correct read/s);
    },
  );
});

describe('a store with a known client', () => {
  test('is not accused if it has only the keys of the workload', async () => {
    const store = except(({ invocation, writes }) => (writes && Number(invocation.key) > 4 ? unavailable : undefined));
    const { exit, error } = await runStore(store, { workload: 'rw-kv', timeLimit: '600ms' });
    expect([exit, error?.code]).toEqual([64, 'CONTROL_FAILED']);
  });

  test.each([
    [false, 0],
    [true, 1],
  ])('is not excused or delayed by a rehearsal that it rejects (turns read-only: %s)', async (stops, expected) => {
    const store = except(({ invocation, writes, hit }) =>
      isOfRehearsal(invocation) || (stops && hit && writes) ? unavailable : undefined,
    );
    const { exit, directory } = await runStore(store, { workload: 'lin-kv', timeLimit: '600ms' });
    expect([exit, phaseStart(readHistory(directory.history), 'main')?.time]).toEqual([expected, 0]);
  });
});

describe('the rehearsal hides nothing', () => {
  test.each(
    ['rw-kv', 'write-once', 'lww-map', 'g-set'].flatMap(workload => [
      [workload, []] as const,
      [workload, [[300, 400]]] as const,
    ]),
  )('a store that takes no write after it fails %s, with the faults %j', async (workload, faultsMs) => {
    const store = except(({ writes, phase }) => (writes && phase !== 'warmup' ? unavailable : undefined));
    const { exit, violations } = await runStore(store, { ...custom, workload, faultsMs });
    expect([exit, violations]).toEqual([1, ['writes-unavailable']]);
  });

  test('a store that stops overwriting after it fails', async () => {
    const store: Store = reference => {
      const [early, late] = [healthy(reference), immutable(reference)];
      return request => (Number(request.invocation.key) >= 1e9 || request.phase === 'warmup' ? early : late)(request);
    };
    const { violations, error } = await runStore(store, { ...custom, workload: 'rw-kv', faultsMs: [] });
    expect([violations, error]).toEqual([['writes-unavailable'], null]);
  });

  test.each(['lin-kv', 'write-once'])(
    'an invented value during it fails %s, even if it ends the run',
    async workload => {
      for (const hasStranger of [false, true]) {
        const store = except(({ node, invocation, writes, phase }) => {
          if (hasStranger && node === 'n3') return forbidden;
          return phase === 'warmup' && !writes && isOfRehearsal(invocation) ? { type: 'ok', value: 77 } : undefined;
        });
        expect((await runStore(store, { ...custom, workload })).exit).toBe(1);
      }
    },
  );
});

test.each(workloads.filter(({ selfTest }) => selfTest).map(({ name }) => name))(
  '%s passes the rehearsal without waiting, and ends with no operation that it has not used',
  async workload => {
    const used = new Set<string>();
    const store = except(({ invocation: { f }, phase }) => {
      if (phase === 'main') used.add(f);
      return ['final-reads', 'liveness'].includes(phase) && !used.has(f) && f !== 'read' ? unavailable : undefined;
    });
    const { exit, directory, reasons } = await runStore(store, { clientIsKnown: false, workload });
    expect(exit, reasons.join()).toBe(0);
    expect(phaseStart(readHistory(directory.history), 'main')?.time).toBe(0);
  },
);

test.each([
  ['the self-test', ({ invocation }) => invocation.f === 'read'],
  ['the probe', ({ invocation, writes }) => writes && isOfRehearsal(invocation)],
  ['the reads of a node', ({ invocation, writes, node }) => !writes && isOfRehearsal(invocation) && node === 'n3'],
])('a store that is unavailable for %s during its first 30 s is waited for', async (_, isHit) => {
  const starting = { type: 'fail', errorCode: 'temporarily-unavailable' };
  const store = except(request => (request.nowMs < 30_000 && isHit(request) ? starting : undefined));
  expect(await runStore(store, { ...custom, workload: 'rw-kv' })).toMatchObject({ exit: 0, error: null });
});
