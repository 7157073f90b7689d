/**
 * Defects that affect only some requests of one kind, and correct stores that resemble them.
 */
import { expect, test } from 'vitest';
import { decisiveIn } from '../../src/checker/anomalies.ts';
import type { Invocation } from '../../src/history/event.ts';
import { statementsOf } from '../../src/history/select.ts';
import { positionAfter, type WatchMessage, type WatchRequest } from '../../src/history/watch.ts';
import { leases } from './coordination.ts';
import { afterFault, defects, kindsIn, underLoad } from './operation-kinds.ts';
import { runStore } from './run-store.ts';
import { except, type Request, type Store } from './stores.ts';

/** The leases that a request has marked stop ageing for this long. */
const stopsTimers =
  (marks: (request: Request) => boolean, forMs = Infinity): Store =>
  () => {
    const marked = new Map<unknown, number>();
    let ownMs = 0;
    const state = leases(() => ownMs).create();
    return request => {
      const { invocation, nowMs } = request;
      if (marks(request) && !marked.has(invocation.key)) marked.set(invocation.key, nowMs);
      ownMs = Math.max(marked.get(invocation.key) ?? nowMs, nowMs - forMs);
      return state(invocation);
    };
  };

const lags =
  (f: string, lagMs: number): Store =>
  ({ create }) => {
    const [primary, replica] = [create(), create()];
    const queue: { invocation: Invocation; nowMs: number }[] = [];
    return ({ invocation, nowMs }) => {
      while (queue[0] && queue[0].nowMs <= nowMs - lagMs) replica(queue.shift()!.invocation);
      queue.push({ invocation, nowMs });
      return (invocation.f === f ? replica : primary)(invocation);
    };
  };

const refusesLiveLeases = except(({ hit, invocation: { f } }) =>
  hit && (f === 'renew-lease' || f === 'revoke-lease') ? { type: 'fail', value: 'refused' } : undefined,
);

const reversesRows: Store = ({ create }) => {
  const state = create();
  return ({ invocation }) => ({
    type: 'ok',
    value: statementsOf(state(invocation)).map(([f, key, rows]) => [
      f,
      key,
      f === 'select' ? rows?.toReversed() : rows,
    ]),
  });
};

const onlyReplaysEntries: Store = ({ create }) => {
  const state = create();
  const open = new Set<string>();
  return ({ invocation, node }) => {
    const response = state(invocation);
    if (!kindsIn(invocation).includes('watch with name')) return response;
    const { start, from, name } = invocation.value as WatchRequest;
    const at = (position: number) => [node, invocation.key, name, start, position].join();
    if (open.has(at(from))) return { type: 'ok', value: { messages: [] } };
    open.add(at(positionAfter(from, (response.value as { messages: WatchMessage[] }).messages)));
    return response;
  };
};

const delaysLocks: Store = reference => {
  const freeAtMs = new Map<unknown, number>();
  return except(({ invocation: { f, key }, nowMs }) => {
    if (f === 'release') freeAtMs.set(key, nowMs + 50);
    return f === 'acquire' && nowMs < (freeAtMs.get(key) ?? 0) ? { type: 'fail', value: 'refused' } : undefined;
  })(reference);
};

const silent = defects['is silent'];
const always = () => true;
const renews = ({ invocation }: Request) => invocation.f === 'renew-lease';
const options = { timeLimit: '3s', rate: 100, convergeWithin: '1s' };

test.each<[string, string, string, Store]>([
  ['lease', 'a renewed lease never expires', 'never-expired', stopsTimers(renews)],
  ['lease', 'a restart loses the timers', 'never-expired', stopsTimers(({ hit }) => !hit)],
  ['lease', 'live leases are refused', 'live-lease-refused', refusesLiveLeases],
  [
    'lease',
    'one node refuses renewals',
    'live-lease-refused',
    defects['is refused']('renew-lease', ({ node, hit }) => hit && node === 'n2'),
  ],
  ['watch', 'watches of one entry are silent', 'write-not-visible', silent('watch with name', always)],
  ['watch', 'watches of one entry only replay', 'write-not-visible', onlyReplaysEntries],
  ['watch', 'listings are empty under load', 'stale-listing', silent('list-entries', underLoad)],
  ['watch', 'listings are old', 'stale-listing', lags('list-entries', 500)],
  ['kafka-txn', 'polls are silent', 'write-not-visible', silent('poll', always)],
  ['kafka-txn', 'polls are silent after a restart', 'write-not-visible', silent('poll', afterFault)],
  ['kafka-txn', 'polls of one node are silent', 'write-not-visible', silent('poll', ({ node }) => node === 'n3')],
  ['range-txn', 'rows come in reverse order', 'unsorted-rows', reversesRows],
])('%s fails if %s', async (workload, _, kind, store) => {
  const { verdict, judgement } = await runStore(store, { ...options, workload });
  expect(verdict).toBe('fail');
  expect(judgement.results.flatMap(decisiveIn).map(anomaly => anomaly.kind)).toContain(kind);
});

test.each<[string, string, Store]>([
  ['lease', 'a renewed lease never expires', stopsTimers(renews)],
  ['watch', 'watches of one entry stop', silent('watch with name', ({ nowMs }) => nowMs > 3000)],
  ['kafka-txn', 'polls stop', silent('poll', afterFault)],
])('without the probe, %s is unknown if %s', async (workload, _, store) => {
  const { verdict } = await runStore(store, { workload, timeLimit: '20s', rate: 60, liveness: 'waived' });
  expect(verdict).toBe('unknown');
});

test.each<[string, string, Store]>([
  ['lease', 'an election extends leases', stopsTimers(({ hit }) => !hit, 4000)],
  ['lock', 'a released lock is free only after a delay', delaysLocks],
  ['watch', 'watches lag', lags('watch', 800)],
  ['kafka-txn', 'polls lag', lags('poll', 800)],
])('%s passes if %s', async (workload, _, store) => {
  const { verdict, reasons } = await runStore(store, { ...options, workload });
  expect(verdict, reasons.join('\n')).toBe('pass');
});

test.each([
  ['monotonic', 'fail'],
  ['wall-clock', 'pass'],
])('leases that a clock fault prolongs, in a store that claims %s expiry: %s', async (expiry, expected) => {
  const store = stopsTimers(({ hit }) => !hit, 20_000);
  const claims = { expiry, except: [] };
  const { verdict, reasons } = await runStore(store, { ...options, workload: 'lease', offsetMs: 30_000, claims });
  expect(verdict, reasons.join('\n')).toBe(expected);
});
