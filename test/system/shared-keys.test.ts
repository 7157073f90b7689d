import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Key } from '../../src/base/names.ts';
import type { Client } from '../../src/client/client.ts';
import { OwnKeys } from '../../src/system/shared/own-keys.ts';
import { fuzzRuns } from '../fuzz-runs.ts';

const read = [{ method: 'GET', path: '/{key}?run={run.namespace}', outcomes: [] }];
const context = { signal: new AbortController().signal };

test('in any order of requests, exactly the keys that the run created are listed for deletion', async () => {
  const operations = fc.array(
    fc.record({ f: fc.constantFrom('read', 'write'), key: fc.nat(3), value: fc.constant(1) }),
  );
  const property = fc.asyncProperty(
    fc.scheduler(),
    fc.subarray([0, 1, 2, 3]),
    operations,
    async (order, foreign, all) => {
      const before = new Map<Key | null, unknown>(foreign.map(key => [key, key * 10]));
      const data = new Map(before);
      const store: Client = {
        async invoke({ f, key, value }) {
          await order.schedule(Promise.resolve());
          if (f === 'write') data.set(key, value);
          return await order.schedule(Promise.resolve({ type: 'ok', value: data.get(key) ?? null } as const));
        },
        [Symbol.asyncDispose]: async () => undefined,
      };
      const keys = new Set<Key>();
      const own = new OwnKeys({ type: 'http', http: { port: 1, headers: {}, functions: { read } } }, null);
      const client = own.guard(store, { keys, write: line => void ('key' in line && keys.add(line.key)) });
      const results = await order.waitFor(Promise.all(all.map(operation => client.invoke(operation, context))));
      expect(results.map(({ type }) => type)).toEqual(all.map(({ key }) => (before.has(key) ? 'fail' : 'ok')));
      for (const key of keys) expect(data.delete(key)).toBe(true);
      expect(data).toEqual(before);
    },
  );
  await fc.assert(property, { numRuns: fuzzRuns(500) });
});
