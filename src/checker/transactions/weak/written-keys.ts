/**
 * The keys that each transaction writes, sorted, so that one of them is found by halves.
 */
import { firstNotBelow } from '../../../base/bisect.ts';
import { type Transactions, write } from '../columns.ts';

export interface WrittenKeys {
  /** Those of transaction `t` are from `first[t]` to `first[t + 1]`. None if it did not commit. */
  readonly first: Int32Array;
  readonly keys: Int32Array;
  has(transaction: number, key: number): boolean;
}

export function writtenKeysOf({ count, first, kind, key }: Transactions, committed: Uint8Array): WrittenKeys {
  const begins = new Int32Array(count + 1);
  const all = new Int32Array(kind.length);
  let end = 0;
  for (let t = 0; t < count; t++) {
    const begin = (begins[t] = end);
    if (committed[t] === 0) continue;
    for (let access = first[t]!; access < first[t + 1]!; access++)
      if (kind[access] === write) all[end++] = key[access]!;
    if (end - begin > 1) end = sortUnique(all, begin, end);
  }
  begins[count] = end;
  const has = (transaction: number, wanted: number): boolean => {
    const until = begins[transaction + 1]!;
    const place = firstNotBelow(all, wanted, begins[transaction]!, until);
    return place < until && all[place] === wanted;
  };
  return { first: begins, keys: all, has };
}

/** Returns the new end. */
function sortUnique(numbers: Int32Array, begin: number, end: number): number {
  if (end - begin > 16) numbers.subarray(begin, end).sort();
  else {
    for (let at = begin + 1; at < end; at++) {
      const number = numbers[at]!;
      let place = at;
      for (; place > begin && numbers[place - 1]! > number; place--) numbers[place] = numbers[place - 1]!;
      numbers[place] = number;
    }
  }
  let last = begin;
  for (let at = begin + 1; at < end; at++) if (numbers[at] !== numbers[last]) numbers[++last] = numbers[at]!;
  return last + 1;
}
