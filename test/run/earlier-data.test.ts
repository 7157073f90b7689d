import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Random } from '../../src/base/random.ts';
import { EarlierData } from '../../src/run/mix/earlier-data.ts';

const suffixes = ['1', '2', '3', '4'];
const someKey = fc.constantFrom(...suffixes.map(suffix => `k${suffix}`));
const request = fc.oneof(
  { weight: 3, arbitrary: fc.record({ f: fc.constant('write'), key: someKey, value: fc.nat() }) },
  fc.record({ f: fc.constantFrom('read', 'delete'), key: someKey, value: fc.constant(null) }),
  fc.subarray(suffixes, { minLength: 1 }).map(some => ({ f: 'delete', key: 'k', value: { suffixes: some } })),
);
const step = fc.record({ request, outcome: fc.constantFrom('ok', 'applied without a response', 'dropped') });

function apply(store, { f, key, value }) {
  if (f === 'write') store.set(key, value);
  if (f === 'delete') for (const suffix of value?.suffixes ?? ['']) store.delete(key + suffix);
}

function stageWith(invoke) {
  return {
    open: { connect: async () => ({ invoke }) },
    workload: { name: 'recreate', inventory: {} },
    recorder: { phase() {}, invoke() {}, complete() {} },
    random: Random.fromSeed('earlier'),
  };
}

test('a later run expects only values that a correct store still holds', async () => {
  let recalled = 0;
  await fc.assert(
    fc.asyncProperty(fc.array(step), async steps => {
      const [store, earlier] = [new Map(), new EarlierData()];
      const first = stageWith(async (invocation, { outcome }) => {
        if (outcome !== 'dropped') apply(store, invocation);
        return { type: outcome === 'ok' ? 'ok' : 'info' };
      });
      earlier.recall(first, 0);
      const client = await first.open.connect('n1', 1);
      for (const each of steps) await client.invoke(each.request, each);

      const writes = earlier.recall(stageWith(), 0)?.writes ?? [];
      for (const { key, value } of writes) expect(store.get(key.replace('earlier-1/', ''))).toBe(value);
      recalled += writes.length;
    }),
    { numRuns: 500 },
  );
  expect(recalled).toBeGreaterThan(0);
});
