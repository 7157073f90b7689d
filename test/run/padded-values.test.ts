import { expect, test } from 'vitest';
import type { Invocation } from '../../src/history/event.ts';
import { padValues } from '../../src/run/padded-values.ts';
import type { OpenSystem } from '../../src/system/system.ts';

test('the store sees large values, the history small ones, and a torn value is not repaired', async () => {
  let stored: unknown[] = [];
  const invoke = async ({ f, value }: Invocation) => ({
    type: 'ok',
    value: f === 'write' ? (stored = value as unknown[]) : stored,
  });
  const open = { connect: async () => ({ invoke }), replica: async () => ({ 1: stored }) } as unknown as OpenSystem;
  padValues(open, 1_000);
  const client = await open.connect('n1', 0);
  const ask = async (f: string, value: unknown = null) =>
    (await client.invoke({ f, key: 1, value }, { signal: new AbortController().signal })).value;
  expect([await ask('write', 7), await ask('read'), await open.replica?.('n1')]).toEqual([7, 7, { 1: 7 }]);
  expect(JSON.stringify(stored)).toHaveLength(1_001);
  for (stored of [stored.slice(1), stored.with(9, 6)]) expect(await ask('read')).toBe(stored);
});
