/**
 * Finds the accesses that a sentence is about. They are only looked for when somebody wants to know, so that edges take no memory for
 * them.
 */
import { assert } from '../../../base/assert.ts';
import { lastWriteOf, type Transactions } from '../columns.ts';
import { notOthers, type Proof } from '../inference.ts';
import type { ReadsFrom } from './reads-from.ts';

export interface Accesses {
  /** `reader` read what `writer` had written. */
  thatWereRead(writer: number, reader: number): Proof['accesses'];
  /** `from`: a transaction, or `nobody`. */
  readOf(key: number, reader: number, from: number): number;
  /** The last one. */
  writeOf(key: number, writer: number): number;
}

export function accessesOf(transactions: Transactions, { origin, source }: ReadsFrom): Accesses {
  const { first } = transactions;
  const find = (t: number, isIt: (access: number) => boolean): number => {
    let access = first[t]!;
    while (access < first[t + 1]! && (source[access] === notOthers || !isIt(access))) access++;
    assert(access < first[t + 1]!, 'a transaction must have read what is concluded from it');
    return access;
  };
  return {
    thatWereRead(writer, reader) {
      const access = find(reader, each => source[each] === writer);
      return [origin[access]!, access];
    },
    readOf: (key, reader, from) => find(reader, each => transactions.key[each] === key && source[each] === from),
    writeOf: (key, writer) => lastWriteOf(transactions, writer, key),
  };
}
