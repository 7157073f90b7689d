/**
 * What transfers do to each account of a bank. In the end, an account holds what all acknowledged transfers and some of those of
 * unknown outcome have left there.
 *
 * How it can mislead: each account is judged by itself, and a transfer of unknown outcome hides the loss of one of the same amount.
 */
import { groupBy } from '../../base/group-by.ts';
import { isJsonObject } from '../../base/json-object.ts';
import { addsExactly, sum } from '../../base/sum.ts';
import { countOf, enumerate, showValue } from '../../base/text.ts';
import type { Flaws } from '../../checker/flaws/flaws.ts';
import { atNode, leftOut } from '../../checker/flaws/words.ts';
import { UnsupportedOperation } from '../../checker/unsupported.ts';
import type { Operation } from '../../history/operation.ts';
import { valueKey } from '../../model/value.ts';
import { subsetSums } from '../shared/subset-sums.ts';

/** One half of a transfer. */
interface Booking {
  readonly transfer: Operation;
  readonly account: unknown;
  readonly amount: number;
}

/** By the `valueKey` of the account. */
export type Bookings = ReadonlyMap<string | number, readonly Booking[]>;

/** Nobody adds up more numbers by hand; then only the reads are cited. */
const citedTransfers = 20;
const stepsPerAccount = 1_000_000;

/** Null unless each transfer is `[from, to, amount]`, or has members of these names. */
export function bookingsOf(transfers: readonly Operation[]): Bookings | null {
  const bookings: Booking[] = [];
  for (const transfer of transfers) {
    const { input } = transfer;
    const parts: unknown = isJsonObject(input) ? [input['from'], input['to'], input['amount']] : input;
    const [from, to, amount]: readonly unknown[] = Array.isArray(parts) ? parts : [];
    if (typeof amount !== 'number' || from === undefined || to === undefined) return null;
    bookings.push({ transfer, account: from, amount: -amount }, { transfer, account: to, amount });
  }
  const byAccount = groupBy(bookings, ({ account }) => valueKey(account));
  const huge = [...byAccount.values()].find(own => !addsExactly(own.map(({ amount }) => amount)))?.at(-1);
  if (!huge) return byAccount;
  throw new UnsupportedOperation(
    `the transfers of account ${showValue(huge.account)} together pass 2^53, so their sums are not exact`,
    {
      event: huge.transfer.call,
      hint: 'transfer smaller amounts',
    },
  );
}

/** Whether the acknowledged transfers together leave every account as it was. */
export function cancelOut(bookings: Bookings): boolean {
  return [...bookings.values()].every(own => netOf(own.filter(({ transfer }) => transfer.outcome === 'ok')) === 0);
}

/** Whether the read names its accounts, and money moves from or to another one. */
export function omitsAccount({ input }: Operation, bookings: Bookings): boolean {
  const named = Array.isArray(input) && new Set(input.map(valueKey));
  return named && [...bookings.keys()].some(account => !named.has(account));
}

/** What the final reads agree on. */
export interface End {
  readonly finals: readonly Operation[];
  readonly accounts: readonly unknown[];
  readonly balances: readonly unknown[];
}

/** Of accounts that began with nothing. */
export function judgeBalances(
  bookings: Bookings,
  { finals, accounts, balances }: End,
  flaws: Flaws<'impossible-balance'>,
): void {
  const asking = Math.min(...finals.map(({ call }) => call));
  for (const [place, account] of accounts.entries()) {
    const own = bookings.get(valueKey(account)) ?? [];
    const certain = own.filter(({ transfer }) => transfer.return < asking);
    const open = own.filter(({ transfer }) => transfer.return > asking).map(({ amount }) => amount);
    const balance = Number(balances[place]);
    if (subsetSums(open, stepsPerAccount).has(balance - netOf(certain))) continue;
    const cited = own.length > citedTransfers ? [] : own.map(({ transfer }) => transfer.id);
    const rest =
      open.length === 0
        ? 'no other can have happened'
        : `what is of unknown outcome (${countOf(open.length, 'transfer')}) cannot make up the difference`;
    const flaw = {
      explanation:
        `In the end, ${enumerate(finals.map(atNode))} ${finals.length === 1 ? 'says' : 'say'} that account ${showValue(account)} holds ${balance}. That cannot be: ` +
        `what was acknowledged (${countOf(certain.length, 'transfer')}) leaves it at ${netOf(certain)}, and ${rest}.${leftOut(own.length - cited.length)}`,
      operations: [...new Set(cited), ...finals.map(({ id }) => id)],
    };
    // Any other balances may as well come from a transfer that was carried out twice.
    if (balances.some(one => one !== 0)) flaws.add('impossible-balance', () => flaw);
    else flaws.add('impossible-balance', () => ({ ...flaw, variant: 'forgotten' }), 'lost-write');
    return;
  }
}

function netOf(bookings: readonly Booking[]): number {
  return sum(bookings.map(({ amount }) => amount));
}
