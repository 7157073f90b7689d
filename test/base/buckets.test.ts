import { expect, test } from 'vitest';
import { buckets } from '../../src/base/buckets.ts';

const keys = Int32Array.of(2, 0, -1, 2, 4, 0);

test('indexes are sorted by their keys, without those whose keys are out of range', () => {
  expect(buckets(keys, 4)).toEqual({ first: Int32Array.of(0, 2, 2, 4, 4), items: Int32Array.of(1, 5, 0, 3) });
  expect(buckets(keys, 0)).toEqual({ first: Int32Array.of(0), items: Int32Array.of() });
});

test('given items with the same key keep their order', () => {
  expect(buckets(keys, 3, Int32Array.of(3, 5, 2, 0))).toEqual({
    first: Int32Array.of(0, 1, 1, 3),
    items: Int32Array.of(5, 3, 0),
  });
});
