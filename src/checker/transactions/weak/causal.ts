/**
 * What causal consistency concludes: a transaction sees everything in its past, which is what its process did before, whom it read
 * from, and the past of all of these. A list is read from everybody who has an element in it, but to append to it shows nothing.
 *
 * One session at a time. Then the past of a transaction is a single number: how many transactions of that session are in it. Only the
 * time from the first transaction of the session to the last read of a key that it writes is looked at, so that thousands of short
 * sessions take no longer than a few long ones.
 */
import { firstNotBelow } from '../../../base/bisect.ts';
import { nobody, notOthers } from '../inference.ts';
import type { Conclusions } from './conclusions.ts';
import type { Given } from './given.ts';

export function concludeFromPast(given: Given, conclusions: Conclusions): void {
  const { transactions, source, below, sessions, order, position } = given;
  const { first, key, count, keys } = transactions;
  const { of, place, members } = sessions;
  const past = new Int32Array(count);
  /** By append: the past of the list that ends with it. */
  const listPast = new Int32Array(below?.length ?? 0);
  const pastBelow = (access: number): number => (below === null || below[access]! < 0 ? 0 : listPast[below[access]!]!);
  const lastRead = new Int32Array(keys.length);
  order.forEach((t, at) => {
    for (let access = first[t]!; access < first[t + 1]!; access++) {
      if (source[access] !== notOthers) lastRead[key[access]!] = at;
    }
  });
  const writers = createWriters(given, keys.length);
  for (let session = 0; session < sessions.count; session++) {
    const begin = sessions.first[session]!;
    const since = position[members[begin]!]!;
    const until = writers.take(session).reduce((latest, each) => Math.max(latest, lastRead[each]!), -1);
    for (let at = since; at <= until; at++) {
      const t = order[at]!;
      let known = place[t] === 0 ? 0 : past[members[sessions.first[of[t]!]! + place[t]! - 1]!]!;
      for (let access = first[t]!; access < first[t + 1]!; access++) {
        const from = source[access]!;
        if (from >= 0) known = Math.max(known, past[from]!, pastBelow(access));
      }
      past[t] = of[t] === session ? place[t]! + 1 : known;
      for (let access = first[t]!; below !== null && access < first[t + 1]!; access++) {
        listPast[access] = Math.max(past[t], pastBelow(access));
      }
      if (known === 0) continue;
      for (let access = first[t]!; access < first[t + 1]!; access++) {
        const from = source[access]!;
        if (from === notOthers) continue;
        const last = writers.lastBefore(key[access]!, known);
        // Nothing new if the past of what was read contains it.
        if (last >= 0 && (from === nobody || past[from]! <= last)) conclusions.add(members[begin + last]!, access, t);
      }
    }
    for (let at = since; at <= until; at++) {
      const t = order[at]!;
      past[t] = 0;
      for (let access = first[t]!; below !== null && access < first[t + 1]!; access++) listPast[access] = 0;
    }
  }
}

interface Writers {
  /** Looks at this session from now on. Returns the keys that it writes. */
  take(session: number): readonly number[];
  /** The last place in the session, less than `end`, of a transaction that writes the key; -1 if there is none. */
  lastBefore(key: number, end: number): number;
}

function createWriters({ sessions, written }: Given, keys: number): Writers {
  /** Who writes key `k` is in `places` from `begins[k]` to `ends[k]`. */
  const [begins, ends] = [new Int32Array(keys), new Int32Array(keys)];
  let places = new Int32Array();
  let touched: number[] = [];
  return {
    take(session) {
      for (const key of touched) begins[key] = ends[key] = 0;
      touched = [];
      const members = sessions.members.subarray(sessions.first[session], sessions.first[session + 1]);
      const eachWrite = (use: (key: number, place: number) => void): void => {
        members.forEach((t, place) => {
          for (let at = written.first[t]!; at < written.first[t + 1]!; at++) use(written.keys[at]!, place);
        });
      };
      eachWrite(key => {
        if (ends[key]!++ === 0) touched.push(key);
      });
      let total = 0;
      for (const key of touched) {
        begins[key] = total;
        total += ends[key]!;
        ends[key] = begins[key]!;
      }
      places = new Int32Array(total);
      eachWrite((key, place) => (places[ends[key]!++] = place));
      return touched;
    },
    lastBefore(key, end) {
      const last = firstNotBelow(places, end, begins[key]!, ends[key]!) - 1;
      return last < begins[key]! ? -1 : places[last]!;
    },
  };
}
