/**
 * Finds the two accesses that prove a dependency between two transactions. They are only looked for when somebody wants to know, so that
 * edges take no memory for them.
 */
import { present } from '../../../base/assert.ts';
import { ownersOf, read, type Transactions, write } from '../columns.ts';
import { reason } from '../graph/edges.ts';
import type { Proof } from '../inference.ts';
import { accessWords, type ProvenEdge } from '../words.ts';
import type { LongestLists } from './longest-lists.ts';

export function proveEdge(transactions: Transactions, { place }: LongestLists, { from, to, why }: ProvenEdge): Proof {
  const { first, kind, key } = transactions;
  const find = (
    kinds: readonly [number, number],
    isProof: (one: number, other: number) => boolean,
  ): Proof['accesses'] => {
    for (let one = first[from]!; one < first[from + 1]!; one++) {
      if (kind[one] !== kinds[0]) continue;
      for (let other = first[to]!; other < first[to + 1]!; other++) {
        if (kind[other] === kinds[1] && key[one] === key[other] && isProof(place[one]!, place[other]!))
          return [one, other];
      }
    }
    return present<Proof['accesses']>(null, 'an edge must follow from the data');
  };
  // The place of an append that nobody saw is negative, and after all others. That of a read that tells nothing is so, too.
  const missed = (): Proof['accesses'] =>
    find([read, write], (length, append) => length >= 0 && (append < 0 || append >= length));
  const unseen = (): Proof['accesses'] => find([write, write], (one, other) => one < 0 && other < 0);
  switch (why) {
    case reason.ww: {
      const accesses = find([write, write], (one, other) => one >= 0 && (other < 0 || other > one));
      const last = Math.max(...accesses.map(access => place[access]!));
      const shown = kind.findIndex((its, at) => its === read && key[at] === key[accesses[0]] && place[at]! > last);
      if (shown < 0) return { accesses };
      const [reader, isMissed] = [ownersOf(transactions)[shown]!, place[accesses[1]]! < 0];
      const because = `#${reader} ${accessWords(transactions, shown)}${isMissed ? ', which has only the first' : ''}`;
      return { accesses, because, shownBy: { reader, isMissed } };
    }
    case reason.wr:
      return { accesses: find([write, read], (append, length) => append >= 0 && append === length - 1) };
    case reason.rw:
      return { accesses: missed() };
    case reason.assumed:
      return { accesses: unseen() };
    default: {
      const [reading, writing] = missed();
      return {
        accesses: unseen(),
        because: `#${from}, which ${accessWords(transactions, reading)}, must come before #${to}, which ${accessWords(transactions, writing)}`,
      };
    }
  }
}
