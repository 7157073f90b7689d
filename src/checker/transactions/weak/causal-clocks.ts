/**
 * The conclusions of `causal.ts` in one pass, for registers and few sessions.
 *
 * The past of a transaction is a vector clock. A read goes back through the writers of its key until all the remaining ones are in the past
 * of the version that it returned. That takes a few steps if sessions keep reading from each other, and many if they do not.
 */
import { nobody, notOthers } from '../inference.ts';
import type { Conclusions } from './conclusions.ts';
import type { Given } from './given.ts';

/** 128 MB of clocks. */
const mostEntries = 2 ** 25;

/** Returns false, with only some of the conclusions added, if a pass for each session is cheaper. */
export function concludeFromClocks(given: Given, conclusions: Conclusions): boolean {
  const { transactions, source, sessions, written, order, position } = given;
  const { first, key, keys, count } = transactions;
  const { of, count: width } = sessions;
  if (given.below !== null || count * width > mostEntries) return false;
  const { unseen, earliestUnseen } = clocksOf(given);
  /** The writes of each key as a linked list, the latest first. An entry has a position, a session and the next entry. */
  const latest = new Int32Array(keys.length).fill(-1);
  const entries = new Int32Array(3 * written.first[count]!);
  /** By session: the last read for which its writer was found. */
  const found = new Int32Array(width).fill(-1);
  let size = 0;
  let steps = 0;
  for (let at = 0; at < order.length; at++) {
    const t = order[at]!;
    for (let access = first[t]!; access < first[t + 1]!; access++) {
      const from = source[access]!;
      if (from === notOthers) continue;
      const origin = from === nobody ? -1 : position[from]!;
      const since = origin < 0 ? 0 : earliestUnseen[origin]!;
      for (let entry = latest[key[access]!]!; entry >= 0 && entries[entry]! >= since; entry = entries[entry + 2]!) {
        const writer = entries[entry]!;
        const session = entries[entry + 1]!;
        steps++;
        if (found[session] === access || writer >= unseen[at * width + session]!) continue;
        found[session] = access;
        if (origin < 0 || (writer !== origin && writer >= unseen[origin * width + session]!))
          conclusions.add(order[writer]!, access, t);
      }
    }
    if (steps > width * key.length) return false;
    for (let write = written.first[t]!; write < written.first[t + 1]!; write++, size += 3) {
      entries[size] = at;
      entries[size + 1] = of[t]!;
      entries[size + 2] = latest[written.keys[write]!]!;
      latest[written.keys[write]!] = size;
    }
  }
  return true;
}

/** Indexes and values are positions in `order`. */
interface Clocks {
  /** A row for each transaction, and a column for each session: its first transaction that is neither this one nor in its past. */
  readonly unseen: Int32Array;
  /** The minimum of each row. */
  readonly earliestUnseen: Int32Array;
}

function clocksOf({ transactions: { first }, source, sessions, order, position }: Given): Clocks {
  const { of, place, members, count: width } = sessions;
  // An extra row has the clock of the empty past.
  const empty = order.length * width;
  const unseen = new Int32Array(empty + width);
  const earliestUnseen = new Int32Array(order.length);
  const previous = new Int32Array(width).fill(empty);
  for (let each = 0; each < width; each++) unseen[empty + each] = position[members[sessions.first[each]!]!]!;
  for (let at = 0; at < order.length; at++) {
    const t = order[at]!;
    const session = of[t]!;
    const row = at * width;
    unseen.copyWithin(row, previous[session]!, previous[session]! + width);
    previous[session] = row;
    for (let access = first[t]!; access < first[t + 1]!; access++) {
      const from = source[access]!;
      if (from < 0 || position[from]! < unseen[row + of[from]!]!) continue;
      const other = position[from]! * width;
      for (let each = 0; each < width; each++)
        unseen[row + each] = Math.max(unseen[row + each]!, unseen[other + each]!);
    }
    const next = sessions.first[session]! + place[t]! + 1;
    unseen[row + session] = next < sessions.first[session + 1]! ? position[members[next]!]! : order.length;
    let earliest = order.length;
    for (let each = 0; each < width; each++) earliest = Math.min(earliest, unseen[row + each]!);
    earliestUnseen[at] = earliest;
  }
  return { unseen, earliestUnseen };
}
