/**
 * Finds the accesses that a sentence is about. They are only looked for when somebody wants to know, so that edges take no memory for
 * them.
 */
import { assert } from '../../../base/assert.ts';
import { lastWriteOf, type Transactions } from '../columns.ts';
import { notOthers, type Proof } from '../inference.ts';
import type { ReadsFrom } from './reads-from.ts';

type Pair = Proof['accesses'];

export class Accesses {
  private readonly transactions: Transactions;
  private readonly origin: Int32Array;
  private readonly source: Int32Array;

  constructor(transactions: Transactions, { origin, source }: Pick<ReadsFrom, 'origin' | 'source'>) {
    this.transactions = transactions;
    this.origin = origin;
    this.source = source;
  }

  /** `reader` read what `writer` had written. */
  thatWereRead(writer: number, reader: number): Pair {
    const access = this.find(reader, each => this.source[each] === writer);
    return [this.origin[access]!, access];
  }

  /** `source`: a transaction, or `nobody`. */
  readOf(key: number, reader: number, source: number): number {
    return this.find(reader, each => this.transactions.key[each] === key && this.source[each] === source);
  }

  /** The last one. */
  writeOf(key: number, writer: number): number {
    return lastWriteOf(this.transactions, writer, key);
  }

  private find(t: number, isIt: (access: number) => boolean): number {
    const { first } = this.transactions;
    let access = first[t]!;
    while (access < first[t + 1]! && (this.source[access] === notOthers || !isIt(access))) access++;
    assert(access < first[t + 1]!, 'a transaction must have read what is concluded from it');
    return access;
  }
}
