/**
 * Stores that work for a few small integers at an even rate, and nothing else.
 */
import { expect, test } from 'vitest';
import { bulkDeletedKeys } from '../../src/history/bulk-delete.ts';
import type { Invocation } from '../../src/history/event.ts';
import type { EntryWrite } from '../../src/history/watch.ts';
import { workloads } from '../../src/workloads/catalogue.ts';
import { runsEverything } from '../requested.ts';
import { runStore } from './run-store.ts';
import { except, healthy, healthyStores, type Request, type Store } from './stores.ts';

const isFull = runsEverything() || process.env['ORDEAL_MATRIX_SEEDS'] !== undefined;
const keyed = workloads.filter(({ keyAccess }) => keyAccess).map(({ name }) => name);
const takers = workloads.filter(({ keyAccess }) => keyAccess?.takesSamples).map(({ name }) => name);

function changing(change: (invocation: Invocation) => Partial<Invocation>): Store {
  return ({ create }) => {
    const state = create();
    return ({ invocation }) => state({ ...invocation, ...change(invocation) });
  };
}

const strings = (change: (text: string) => unknown): Store =>
  changing(({ value }) => (typeof value === 'string' ? { value: change(value) } : {}));
const numbers = (change: (number: number) => unknown): Store =>
  changing(({ value }) => (typeof value === 'number' ? { value: change(value) } : {}));
const keys = (change: (text: string) => string): Store => changing(({ key }) => ({ key: change(String(key)) }));

const mangling: readonly (readonly [kind: string, defect: string, store: Store])[] = [
  ['empty', 'takes an empty value for a tombstone', strings(text => text || null)],
  ['large', 'has 16-bit lengths', strings(text => text.slice(0, text.length % 2 ** 16))],
  ['binary', 'stops at NUL', strings(text => text.split('\0')[0])],
  ['unicode', 'has three bytes per character', strings(text => text.replaceAll(/[\u{10000}-\u{10ffff}]/gu, '?'))],
  ['large-integers', 'prints 14 digits', numbers(number => Number(number.toPrecision(14)))],
  ['similar-keys', 'ignores case', keys(text => text.toLowerCase())],
  ['similar-keys', 'truncates keys', keys(text => text.slice(0, 255))],
];

for (const [at, [kind, defect, store]] of mangling.entries()) {
  test.each(isFull ? takers : [takers[at % takers.length]!])(
    `${kind} finds a store that ${defect}, in %s`,
    async workload => {
      expect((await runStore(store, { workload, dataKinds: [kind] })).verdict).toBe('fail');
    },
  );
}

test('without data kinds, a store sees only small integers, and the verdict says so', async () => {
  const strict = except(({ invocation: { key, value } }) =>
    [key, value ?? 0].every(each => each === (Number(each) | 0)) ? undefined : { type: 'ok', value: 'broken' },
  );
  const { verdict, scope } = await runStore(strict, { workload: 'write-once' });
  expect([verdict, scope?.at(-1)]).toEqual(['pass', expect.stringContaining('similar-keys')]);
});

test.each([
  ['lww-map', 'fail'],
  ['write-once', 'info'],
] as const)('a store may reject keys and values: %s, %s', async (workload, type) => {
  const picky = except(({ invocation: { key, value } }) =>
    String(key).length > 20 || (typeof value === 'string' && value.length > 100)
      ? { type, error: 'too long' }
      : undefined,
  );
  const { verdict, record } = await runStore(picky, { workload, dataKinds: ['all'] });
  expect([verdict, record.scope?.untriedData]).toEqual(['pass', ['large', 'cold-keys']]);
});

test.each(isFull ? keyed : ['lin-kv', 'range-txn'])(
  '%s passes with all data, and fails if one cold write is lost',
  async workload => {
    const options = { workload, coldKeys: 300, dataKinds: ['all'] };
    const good = await runStore(healthyStores['read-only replicas'], options);
    expect([good.verdict, good.facts.notes], good.reasons.join()).toEqual(['pass', undefined]);
    let count = 0;
    const lossy = except(({ writes, invocation }, { create }) =>
      writes && ++count === 12 ? create()(invocation) : undefined,
    );
    expect((await runStore(lossy, { workload, coldKeys: 300 })).violations).toContain('lost-write');
  },
);

test('idle time finds a store that expires its data', async () => {
  const expiring: Store = ({ create }) => {
    const [before, after] = [create(), create()];
    return ({ invocation, nowMs }) => (nowMs > 60_000 ? after : before)(invocation);
  };
  expect((await runStore(expiring, { workload: 'write-once', idle: '65s' })).violations).toEqual(['lost-write']);
});

test.each(isFull ? workloads.map(({ name }) => name) : ['lease'])(
  '%s passes with silence and slow readers',
  async workload => {
    const times: number[] = [];
    const timed: Store = reference => {
      const respond = healthy(reference);
      return (request: Request) => {
        if (request.phase === 'main') times.push(request.nowMs);
        return respond(request);
      };
    };
    const { verdict, reasons } = await runStore(timed, {
      workload,
      load: ['silence,slow-readers'],
      timeLimit: '7s',
      rate: 60,
    });
    expect(verdict, reasons.join()).toBe('pass');
    expect(Math.max(...times.map((time, at) => time - (times[at - 1] ?? time)))).toBeGreaterThanOrEqual(750);
  },
);

test.each<[string, string, (asked: readonly string[]) => readonly string[]]>([
  ['is exact', 'pass', asked => asked],
  ['omits its last key', 'fail', asked => asked.slice(0, -1)],
  ['takes a neighbour along', 'fail', asked => [...asked, asked[0]!.replace(/11x$/, '10x')]],
])('a bulk delete that %s: %s', async (_, expected, deleted) => {
  const store: Store = ({ create }) => {
    const state = create();
    return ({ invocation }) => {
      const asked = bulkDeletedKeys(invocation);
      if (!asked) return state(invocation);
      for (const key of deleted(asked)) state({ f: 'delete', key, value: null });
      return { type: asked.length === 3 ? 'info' : 'ok' };
    };
  };
  const { verdict } = await runStore(store, { workload: 'recreate', clientFeatures: ['bulk-delete'], rate: 400 });
  expect(verdict).toBe(expected);
});

test.each([true, false])(
  'watch floods and changes several entries only if the client declares it: %s',
  async declares => {
    const writes: EntryWrite[] = [];
    const unsure: Store = ({ create }) => {
      const state = create();
      return ({ invocation, writes: isWrite, phase }) => {
        const response = state(invocation);
        if (!isWrite || phase !== 'main') return response;
        writes.push(invocation.value as EntryWrite);
        return writes.length % 7 === 0 ? { type: 'info' } : response;
      };
    };
    const { verdict, reasons } = await runStore(unsure, {
      workload: 'watch',
      clientFeatures: declares ? ['atomic-changes', 'back-pressure'] : [],
      load: ['slow-readers'],
      timeLimit: '6500ms',
      rate: 60,
    });
    expect(verdict, reasons.join()).toBe('pass');
    expect([writes.length > 400, writes.some(each => each.padded), writes.some(each => each.also)]).toEqual(
      Array(3).fill(declares),
    );
  },
);
