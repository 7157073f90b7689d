/**
 * What a transaction must see of its own appends, at every level: all earlier ones and no later one, in their order.
 */
import { type Transactions, write } from '../columns.ts';
import type { Refusals } from '../refusals.ts';
import { accessWords } from '../words.ts';
import type { LongestLists } from './longest-lists.ts';

export interface Given {
  readonly transactions: Transactions;
  /** By access. */
  readonly owners: Int32Array;
  readonly lists: LongestLists;
  readonly committed: Uint8Array;
  readonly refusals: Refusals;
}

/** Returns, by access, 1 for each append that its transaction followed by another one to the same key. */
export function checkOwnAccesses({ transactions, lists, committed, refusals }: Given): Uint8Array {
  const { count, first, kind, key, keys } = transactions;
  const { place } = lists;
  const followed = new Uint8Array(kind.length);
  /** By key: the last own append, and the longest list that was read. An entry of an earlier transaction does not count. */
  const [own, longest] = [new Int32Array(keys.length).fill(-1), new Int32Array(keys.length).fill(-1)];
  const refuse = (why: 'own-write-missed' | 'own-order' | 'future-read', t: number, one: number, other: number): void =>
    refusals.add(why, () => {
      const [did, then] = [accessWords(transactions, one), accessWords(transactions, other)];
      const explanation = {
        'own-write-missed': `#${t} ${did}, and then ${then}, which lacks it.`,
        'own-order': `#${t} ${did}, and then ${then}, but they appear in the opposite order.`,
        'future-read': `#${t} ${did}, and only then ${then}.`,
      };
      return { key: key[one]!, transactions: [t], explanation: explanation[why] };
    });
  for (let t = 0; t < count; t++) {
    if (committed[t] === 0) continue;
    const begin = first[t]!;
    for (let access = begin; access < first[t + 1]!; access++) {
      const [k, at] = [key[access]!, place[access]!];
      const [last, read] = [own[k]!, longest[k]!];
      // An append that was not seen is above every list that was read.
      const isBelow = last >= begin && (place[last]! < 0 || place[last]! >= at);
      if (kind[access] === write) {
        if (at >= 0 && read >= begin && at < place[read]!) refuse('future-read', t, read, access);
        if (at >= 0 && isBelow) refuse('own-order', t, last, access);
        else if (last >= begin) followed[last] = 1;
        own[k] = access;
      } else if (at >= 0) {
        if (isBelow) refuse('own-write-missed', t, last, access);
        if (read < begin || at > place[read]!) longest[k] = access;
      }
    }
  }
  return followed;
}
