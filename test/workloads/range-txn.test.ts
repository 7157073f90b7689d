import fc from 'fast-check';
import { expect, test } from 'vitest';
import { keysForFinalReads } from '../../src/generator/keys.ts';
import { isSelect, keysIn, statementsOf } from '../../src/history/select.ts';
import { rangeTxn } from '../../src/workloads/range-txn/workload.ts';

const selectsOf = keys => rangeTxn.finalReads(keys).flatMap(read => statementsOf(read).filter(([f]) => f === 'select'));

test('the final reads select every row, although they name only a sample of the keys', () => {
  fc.assert(
    fc.property(fc.uniqueArray(fc.nat(3_000), { minLength: 301, maxLength: 900, size: 'max' }), used => {
      const sorted = used.toSorted((one, other) => one - other);
      const selected = new Set(selectsOf(keysForFinalReads(sorted)).flatMap(([, query]) => keysIn(query)));
      expect(used.filter(key => !selected.has(key))).toEqual([]);
    }),
    { numRuns: 20 },
  );
});

test('a wide gap is read in ranges that the checker accepts', () => {
  const selects = selectsOf([0, 25_000]);
  expect(selects.every(isSelect)).toBe(true);
  expect(new Set(selects.flatMap(([, query]) => keysIn(query))).size).toBe(25_001);
});
