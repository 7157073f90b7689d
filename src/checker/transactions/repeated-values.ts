/**
 * The verdict on transactions of which two wrote the same value to one key: nothing is known, and the generator is to blame.
 */
import { ownersOf, type Transactions } from './columns.ts';
import { byLevel } from './levels.ts';
import type { IsolationVerdict } from './verdict.ts';
import { accessWords } from './words.ts';

export function undecidable(transactions: Transactions, repeated: readonly [number, number]): IsolationVerdict {
  const owners = ownersOf(transactions);
  const [one, other] = repeated.map(access => `#${owners[access]} ${accessWords(transactions, access)}`);
  const done = transactions.holding === 'lists' ? 'appended' : 'written';
  const detail = `${one}, and ${other}. Reads of it are ambiguous, so each value may be ${done} only once to a key`;
  return { levels: byLevel(() => ({ validity: 'unknown', detail })), order: null };
}
