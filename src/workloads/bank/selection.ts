/**
 * Finds a selection of transfers that changes all accounts at once by given amounts.
 *
 * The problem is NP-complete, so the search is bounded. It settles one account after another, which prunes early.
 */
import { present } from '../../base/assert.ts';
import { type Balances, effectOn, type Transfer } from './operations.ts';

const maxTransfers = 500;

/** False if there is none, null if `steps` did not suffice. */
export function findSelection(
  transfers: readonly Transfer[],
  changes: Balances,
  steps: number,
): ReadonlySet<Transfer> | false | null {
  if (transfers.length > maxTransfers) return null;
  const accounts = [...changes.keys()];
  const sorted = transfers
    .map(transfer => ({ transfer, effect: accounts.map(account => effectOn(account, transfer)) }))
    .toSorted((left, right) => right.effect.findIndex(Boolean) - left.effect.findIndex(Boolean));
  const effects = sorted.map(({ effect }) => effect);
  const selection = new Set<Transfer>();
  const [least, greatest] = [bounds(effects, Math.min), bounds(effects, Math.max)];
  const visited = new Set<string>();
  const search = (count: number, rest: readonly number[]): boolean | null => {
    if (rest.some((change, at) => change < (least[count]?.[at] ?? 0) || change > (greatest[count]?.[at] ?? 0)))
      return false;
    if (rest.every(change => change === 0)) return true;
    const state = `${count} ${rest.join()}`;
    if (visited.has(state)) return false;
    if (visited.add(state).size * accounts.length > steps) return null;
    const { transfer, effect } = present(sorted[count - 1]);
    const found = search(
      count - 1,
      rest.map((change, at) => change - present(effect[at])),
    );
    if (found) selection.add(transfer);
    return found === false ? search(count - 1, rest) : found;
  };
  return search(effects.length, [...changes.values()]) && selection;
}

/** For each number of leading effects, the extreme change that they can make to each account. */
function bounds(effects: readonly (readonly number[])[], extreme: typeof Math.min): readonly (readonly number[])[] {
  const rows: (readonly number[])[] = [[]];
  for (const effect of effects) rows.push(effect.map((change, at) => (rows.at(-1)?.[at] ?? 0) + extreme(0, change)));
  return rows;
}
