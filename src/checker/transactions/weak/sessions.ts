/**
 * The committed transactions of each process, in its order.
 */
import { buckets } from '../../../base/buckets.ts';
import type { Transactions } from '../columns.ts';

export interface Sessions {
  readonly count: number;
  /** By transaction; -1 if it did not commit. */
  readonly of: Int32Array;
  /** By transaction: how many of its session came before it. */
  readonly place: Int32Array;
  /** The transactions of session `s` are those from `first[s]` to `first[s + 1]`. */
  readonly first: Int32Array;
  readonly members: Int32Array;
}

export function sessionsOf({ count: transactions, process }: Transactions, committed: Uint8Array): Sessions {
  const numbers = new Map<number, number>();
  const sizes: number[] = [];
  const [of, place] = [new Int32Array(transactions).fill(-1), new Int32Array(transactions)];
  for (let t = 0; t < transactions; t++) {
    if (committed[t] === 0) continue;
    let session = numbers.get(process[t]!);
    if (session === undefined) {
      session = sizes.push(0) - 1;
      numbers.set(process[t]!, session);
    }
    of[t] = session;
    place[t] = sizes[session]!++;
  }
  const { first, items: members } = buckets(of, sizes.length);
  return { count: sizes.length, of, place, first, members };
}
