/** Stores that offer only get and put, and may serve stale reads. */
import { expect, test } from 'vitest';
import { runStore } from './run-store.ts';
import { except, healthy, type Store, wrongNode } from './stores.ts';

const absent = { type: 'ok', value: null } as const;
const many = { workload: 'write-once', speaks: 'rw-kv', rate: 600 };

test.each(['rw-kv', 'lin-kv', 'lww-map'])('a client of %s can run write-once', async speaks => {
  const allowed = speaks === 'lww-map' ? ['get', 'put'] : ['read', 'write'];
  const strict = except(({ invocation }) => (allowed.includes(invocation.f) ? undefined : null));
  expect((await runStore(strict, { workload: 'write-once', speaks })).verdict).toBe('pass');
});

test('a client of lin-kv can run rw-kv', async () => {
  expect((await runStore(healthy, { workload: 'rw-kv', speaks: 'lin-kv' })).verdict).toBe('pass');
});

test.each<[string, Store]>([
  [
    'every read is stale until after healing',
    except(({ writes, nowMs }) => (!writes && nowMs < 1200 ? absent : undefined)),
  ],
  ['only the leader responds', except(({ node }) => (node === 'n2' ? undefined : wrongNode))],
])('durability is shown although %s', async (_, store) => {
  expect(await runStore(store, many)).toMatchObject({ verdict: 'pass', violations: [] });
});

test.each([
  ['lost-write', ['n1', 'n2', 'n3'], null],
  ['not-converged', ['n2'], null],
  ['phantom', ['n1', 'n2', 'n3'], 7],
])('one bad key among hundreds is found: %s', async (violation, nodes, value) => {
  const store = except(({ invocation: { key }, writes, node, phase }) =>
    key === 101 && !writes && phase !== 'main' && nodes.includes(node) ? { type: 'ok', value } : undefined,
  );
  expect((await runStore(store, many)).violations).toEqual([violation]);
});
