/**
 * What the weak levels draw their conclusions from.
 */
import type { Transactions } from '../columns.ts';
import type { Inference } from '../inference.ts';
import { type Sessions, sessionsOf } from './sessions.ts';
import { type WrittenKeys, writtenKeysOf } from './written-keys.ts';

export interface Given {
  readonly transactions: Transactions;
  readonly source: Inference['source'];
  /** As in `Inference`; null for registers. */
  readonly below: Int32Array | null;
  readonly sessions: Sessions;
  readonly written: WrittenKeys;
  /** The committed transactions, each after its past and after the known earlier writers of its keys. */
  readonly order: Int32Array;
  /** By transaction: its place in `order`. */
  readonly position: Int32Array;
}

/** `all`: the nodes, in an order that respects the edges which hold at every weak level. */
export function givenOf(transactions: Transactions, { committed, source, below }: Inference, all: Int32Array): Given {
  const order =
    all.length === transactions.count && !committed.includes(0) ? all : all.filter(node => committed[node] === 1);
  const position = new Int32Array(transactions.count);
  for (let at = 0; at < order.length; at++) position[order[at]!] = at;
  const [sessions, written] = [sessionsOf(transactions, committed), writtenKeysOf(transactions, committed)];
  return { transactions, source, below: below?.() ?? null, sessions, written, order, position };
}
