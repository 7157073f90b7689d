/**
 * The versions of all registers, with who wrote and who read them. Their order is not known.
 *
 * Only transactions that took effect are here, and only what they tell about others: the last write to each key, and each version once
 * that they read.
 */
import { buckets } from '../../../base/buckets.ts';
import { read, type Transactions } from '../columns.ts';
import { nobody, notOthers } from '../inference.ts';
import type { ReadsFrom } from './reads-from.ts';

export interface Versions {
  /** Version `k` is the initial state of key `k`. The written ones follow, in the order of the transactions. */
  readonly count: number;
  readonly key: Int32Array;
  /** A transaction, or `nobody`. */
  readonly writer: Int32Array;
  /** Transaction `t` wrote the versions from `firstWritten[t]` to `firstWritten[t + 1]`. */
  readonly firstWritten: Int32Array;
  /** Transaction `t` read the versions `seen[i]` for `i` from `firstSeen[t]` to `firstSeen[t + 1]`. */
  readonly firstSeen: Int32Array;
  readonly seen: Int32Array;
  /** Version `v` was read by the transactions `reader[i]` for `i` from `firstReader[v]` to `firstReader[v + 1]`. */
  readonly firstReader: Int32Array;
  readonly reader: Int32Array;
}

export function versionsOf(transactions: Transactions, { committed, origin, lastWrite }: ReadsFrom): Versions {
  const { count, first, kind, key, keys } = transactions;
  const most = keys.length + kind.length;
  const [itsKey, writer] = [new Int32Array(most), new Int32Array(most)];
  const versionOf = new Int32Array(kind.length);
  const [firstWritten, firstSeen] = [new Int32Array(count + 1), new Int32Array(count + 1)];
  let versions = 0;
  for (; versions < keys.length; versions++) {
    itsKey[versions] = versions;
    writer[versions] = nobody;
  }
  for (let t = 0; t < count; t++) {
    firstWritten[t] = versions;
    if (committed[t] === 0) continue;
    for (let access = first[t]!; access < first[t + 1]!; access++) {
      if (kind[access] === read || lastWrite[access] !== access) continue;
      itsKey[versions] = key[access]!;
      writer[versions] = t;
      versionOf[access] = versions++;
    }
  }
  firstWritten[count] = versions;
  const [seen, whose] = [new Int32Array(kind.length), new Int32Array(kind.length)];
  const seenBy = new Int32Array(versions).fill(-1);
  let seenCount = 0;
  for (let t = 0; t < count; t++) {
    firstSeen[t] = seenCount;
    if (committed[t] === 0) continue;
    for (let access = first[t]!; access < first[t + 1]!; access++) {
      const from = origin[access]!;
      if (from === notOthers) continue;
      const version = from === nobody ? key[access]! : versionOf[from]!;
      if (seenBy[version] === t) continue;
      seenBy[version] = t;
      whose[seenCount] = t;
      seen[seenCount++] = version;
    }
  }
  firstSeen[count] = seenCount;
  const byVersion = buckets(seen.subarray(0, seenCount), versions);
  return {
    count: versions,
    key: itsKey.slice(0, versions),
    writer: writer.slice(0, versions),
    firstWritten,
    firstSeen,
    seen: seen.slice(0, seenCount),
    firstReader: byVersion.first,
    reader: byVersion.items.map(at => whose[at]!),
  };
}
