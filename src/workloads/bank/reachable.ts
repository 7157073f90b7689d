/**
 * The changes that selections of a growing list of transfers can make to all accounts at once.
 *
 * The problem is NP-complete, so several bounded methods take turns. Most reads show nearly a prefix of the list
 * (`prefixes.ts`), many small amounts suit `flows.ts`, and few transfers suit `selection.ts`.
 */
import { RunningSums } from '../shared/running-sums.ts';
import { Flows } from './flows.ts';
import { type Balances, effectOn, type Transfer } from './operations.ts';
import { Prefixes } from './prefixes.ts';
import { findSelection } from './selection.ts';

const steps = 2_000_000;

export class Reachable {
  private readonly transfers: Transfer[] = [];
  private readonly prefixes: Prefixes;
  private readonly sums = new Map<string, RunningSums>();
  private readonly flows = new Flows();
  private readonly proven = new Set<string>();
  private isWhole = true;

  /** `applied`: see `Prefixes`. */
  constructor(transfers: readonly Transfer[], applied: Set<Transfer>) {
    this.prefixes = new Prefixes(applied);
    for (const transfer of transfers) this.add(transfer);
  }

  add(transfer: Transfer): void {
    this.transfers.push(transfer);
    this.prefixes.add(transfer);
    this.isWhole &&= Number.isInteger(transfer.amount);
    this.flows.add(transfer);
    for (const account of [transfer.from, transfer.to]) {
      if (!this.sums.has(account)) this.sums.set(account, new RunningSums());
      this.sums.get(account)?.add(effectOn(account, transfer));
    }
  }

  /** Quick, and looks at one account. Only `false` is reliable. */
  allows(account: string, change: number): boolean {
    return this.sums.get(account)?.allows(change) ?? change === 0;
  }

  /** Null if undecided. */
  has(changes: Balances): boolean | null {
    const question = JSON.stringify([...changes]);
    if (this.proven.has(question)) return true;
    const found =
      this.prefixes.explain(changes) ||
      ((this.isWhole ? this.flows.has(changes, steps) : null) ?? findSelection(this.transfers, changes, steps));
    if (found) this.proven.add(question);
    return found && true;
  }
}
