/**
 * Stores that work for small values on young keys, and nothing else.
 */
import { expect, test } from 'vitest';
import { runStore } from './run-store.ts';

/** `change` returns what to store in place of the value; null deletes. */
function keyStore(change = ({ value }) => value) {
  return () => {
    const [values, changes] = [new Map(), new Map()];
    return ({ invocation: { f, key, value } }) => {
      if (f === 'read') return { type: 'ok', value: values.get(key) ?? null };
      expect(f === 'delete', 'only a delete has no value').toBe(value === null);
      changes.set(key, (changes.get(key) ?? 0) + 1);
      values.set(key, change({ value, old: values.get(key) ?? null, changes: changes.get(key) }));
      return { type: 'ok' };
    };
  };
}

const options = { rate: 3000, clientFeatures: ['register-delete'] };

test.each([
  [
    'hot-key',
    'drops the 200th write of a key, and the next ones',
    ({ value, old, changes }) => (changes >= 200 && changes < 205 ? old : value),
  ],
  [
    'old-keys',
    'cannot delete a key that was overwritten',
    ({ value, old, changes }) => value ?? (changes > 2 ? old : null),
  ],
  ['grow', 'keeps one page of a value', ({ value }) => (typeof value === 'string' ? value.slice(0, 4096) : value)],
  [
    'overwrite',
    'leaves the end of a longer value',
    ({ value, old }) => (value && old?.slice ? value + old.slice(value.length) : value),
  ],
])('only the shape %s finds a store that %s', async (shape, _, change) => {
  const verdictOf = async (store, more) => (await runStore(store, { ...options, workload: 'rw-kv', ...more })).verdict;
  expect(await verdictOf(keyStore(change), { shape })).toBe('fail');
  expect(await verdictOf(keyStore(change), {})).toBe('pass');
  expect(await verdictOf(keyStore(), { shape })).toBe('pass');
});

test.each(['recreate', 'conflicts'])('%s takes a shape too', async workload => {
  const shaped = { ...options, workload, shape: 'keys=20,bytes=500', stableFor: '0s' };
  const stuck = keyStore(({ value, old, changes }) => (changes > 20 ? old : value));
  expect((await runStore(stuck, shaped)).violations).toContain('lost-write');
  expect((await runStore(keyStore(), shaped)).verdict).toBe('pass');
});

test('a client without delete gets none, and the run says so', async () => {
  const sent = [];
  const { verdict, facts } = await runStore(
    keyStore(({ value }) => (sent.push(value), value)),
    { shape: 'old-keys', rate: 2000 },
  );
  expect(verdict).toBe('pass');
  expect(sent).not.toContain(null);
  expect(facts.notes).toEqual([expect.stringContaining('no key was deleted')]);
});

test.each(['hot', '', 'keys=0', 'keys=1.5', 'reads=1', 'key=3', 'keys=3,grow', 'bytes=1kb', 'constructor'])(
  'the shape "%s" is rejected',
  shape => expect(runStore(keyStore(), { shape })).rejects.toMatchObject({ code: 'BAD_SHAPE' }),
);

test.each([
  { keeps: 0.5, verdict: 'fail' },
  { keeps: 1, verdict: 'pass' },
])('a first write with an unknown outcome that keeps $keeps of its value: $verdict', async ({ keeps, verdict }) => {
  const store = () => {
    const values = new Map();
    return ({ invocation: { f, key, value } }) => {
      if (f === 'read') return { type: 'ok', value: values.get(key) ?? null };
      const isCut = values.size === 100;
      values.set(key, isCut ? value.slice(0, keeps * value.length) : value);
      return isCut ? { type: 'info', error: 'crashed' } : { type: 'ok' };
    };
  };
  const shape = 'grow,keys=1000000,deletes=0';
  expect((await runStore(store, { ...options, workload: 'rw-kv', shape })).verdict).toBe(verdict);
});

test('a store of integers is not accused of the texts that it cannot hold', async () => {
  const integers = keyStore(({ value }) => value && (Number(value) || 0));
  const custom = { ...options, workload: 'rw-kv', clientIsKnown: false };
  await expect(runStore(integers, { ...custom, shape: 'overwrite' })).rejects.toMatchObject({
    hint: expect.stringContaining('bytes=0'),
  });
  expect((await runStore(integers, { ...custom, shape: 'overwrite,bytes=0' })).verdict).toBe('pass');
});

test.each([
  { isAtomic: true, verdict: 'pass' },
  { isAtomic: false, verdict: 'fail' },
])('a delete races with the writes of other clients: $verdict', async ({ isAtomic, verdict }) => {
  // The broken store deletes only what the same node has written last.
  const store = () => {
    const [values, writers] = [new Map(), new Map()];
    return ({ node, invocation: { f, key, value } }) => {
      if (f === 'read') return { type: 'ok', value: values.get(key) ?? null };
      if (f === 'write') writers.set(key, node);
      if (isAtomic || writers.get(key) === node) values.set(key, value);
      return { type: 'ok' };
    };
  };
  expect((await runStore(store, { ...options, workload: 'rw-kv', shape: 'old-keys' })).verdict).toBe(verdict);
});
