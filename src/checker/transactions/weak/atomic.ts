/**
 * What monotonic atomic view and read atomic conclude from the reads of each transaction.
 *
 * - Monotonic atomic view: whoever was read from is seen by all later reads of the transaction.
 * - Read atomic: by all its reads, and so is what its own process wrote before.
 *
 * A list is read from everybody who has an element in it.
 *
 * For each transaction that was read from, the shorter list is walked: the keys that it writes, or the reads of the reader. A reader of
 * everything, and a writer of everything, would otherwise take quadratic time.
 */
import { ownersOf } from '../columns.ts';
import { nobody, notOthers } from '../inference.ts';
import type { Conclusions } from './conclusions.ts';
import type { Given } from './given.ts';

export function concludeFromReads(
  level: 'monotonic-atomic-view' | 'read-atomic',
  given: Given,
  conclusions: Conclusions,
): void {
  const { transactions, source, below, sessions, written } = given;
  const owners = below && ownersOf(transactions);
  const { first, key, keys, count } = transactions;
  const isAtomic = level === 'read-atomic';
  /** By transaction: the first access that read from it. By key: a read of it. Both hold for the current transaction only. */
  const [firstFrom, readOf] = [new Int32Array(count).fill(-1), new Int32Array(keys.length).fill(-1)];
  const lastWriter = new Int32Array(keys.length).fill(nobody);
  /** The reads of `reader` from `begin` to `end` see `seen`. */
  const see = (seen: number, reader: number, begin: number, end: number): void => {
    if (written.first[seen + 1]! - written.first[seen]! < end - begin) {
      for (let at = written.first[seen]!; at < written.first[seen + 1]!; at++) {
        const access = readOf[written.keys[at]!]!;
        if (access >= begin && access < end) conclusions.add(seen, access, reader);
      }
      return;
    }
    for (let access = begin; access < end; access++) {
      if (source[access] !== notOthers && written.has(seen, key[access]!)) conclusions.add(seen, access, reader);
    }
  };
  const conclude = (t: number, begin: number, end: number): void => {
    for (let access = end - 1; access >= begin; access--) {
      if (source[access] === notOthers) continue;
      if (below && owners) for (let at = below[access]!; at >= 0; at = below[at]!) firstFrom[owners[at]!] = access;
      else if (source[access] !== nobody) firstFrom[source[access]!] = access;
      if (isAtomic) readOf[key[access]!] = access;
    }
    // Backwards, so that `readOf` has the next read of the key if later reads are all that counts.
    for (let access = end - 1; access >= begin; access--) {
      const from = source[access]!;
      if (from === notOthers) continue;
      const other = readOf[key[access]!]!;
      if (other !== access && other >= begin && other < end) conclusions.add(from, other, t);
      const since = isAtomic ? begin : access + 1;
      if (below && owners) {
        for (let at = below[access]!; at >= 0; at = below[at]!)
          if (firstFrom[owners[at]!] === access) see(owners[at]!, t, since, end);
      } else if (from !== nobody && firstFrom[from] === access) see(from, t, since, end);
      if (!isAtomic) readOf[key[access]!] = access;
      else {
        if (other !== access) conclusions.add(source[other]!, access, t);
        conclusions.add(lastWriter[key[access]!]!, access, t);
      }
    }
  };
  const markWriter = (t: number, writer: number): void => {
    for (let at = written.first[t]!; at < written.first[t + 1]!; at++) lastWriter[written.keys[at]!] = writer;
  };
  for (let session = 0; session < sessions.count; session++) {
    const members = sessions.members.subarray(sessions.first[session], sessions.first[session + 1]);
    for (const t of members) {
      conclude(t, first[t]!, first[t + 1]!);
      markWriter(t, t);
    }
    for (const t of members) markWriter(t, nobody);
  }
}
