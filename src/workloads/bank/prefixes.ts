/**
 * Explains a read as a correct store would produce it: a prefix of the transfers, give or take those around its end. Each explanation
 * shows which transfers of unknown outcome were applied, so later reads need not search for them again.
 */
import { present } from '../../base/assert.ts';
import type { Balances, Transfer } from './operations.ts';
import { findSelection } from './selection.ts';

const maxLag = 500;
/** How many transfers on each side of the end are searched. */
const reaches = [0, 4, 12, 30];
const steps = 30_000;

export class Prefixes {
  private readonly transfers: Transfer[] = [];
  private readonly unknown: Transfer[] = [];
  /** The best guess of what the store applied, and the changes that it adds up to. */
  private readonly included = new Set<Transfer>();
  private readonly totals = new Map<string, number>();
  private readonly applied: Set<Transfer>;
  private misses = 0;

  /** `applied`: the transfers that seem to have taken effect. It is read and updated. */
  constructor(applied: Set<Transfer>) {
    this.applied = applied;
  }

  add(transfer: Transfer): void {
    this.transfers.push(transfer);
    const isAcknowledged = transfer.operation.outcome === 'ok';
    if (!isAcknowledged) this.unknown.push(transfer);
    this.include(transfer, isAcknowledged || this.applied.has(transfer));
  }

  /** Only `true` is reliable. */
  explain(changes: Balances): boolean {
    // The guess has gone wrong for good.
    if (this.misses > 50) return false;
    const gap = new Map(
      Array.from(changes, ([account, change]) => [account, change - (this.totals.get(account) ?? 0)]),
    );
    const end = this.nearestEnd(new Map(gap));
    for (const reach of reaches) {
      const start = Math.max(0, end - reach);
      const unknown = reach === 0 ? [] : this.unknown.slice(-reach);
      const open = [...new Set([...unknown, ...this.transfers.slice(start, end + reach)])];
      const rest = new Map(gap);
      for (const each of new Set([...unknown, ...this.transfers.slice(start)])) this.leaveOut(each, rest);
      const selection = findSelection(open, rest, steps);
      if (!selection) continue;
      for (const each of open) if (each.operation.outcome !== 'ok') this.include(each, selection.has(each));
      this.misses = 0;
      return true;
    }
    this.misses++;
    return false;
  }

  /** The length of the prefix that leaves the least unexplained. */
  private nearestEnd(rest: Map<string, number>): number {
    const { length } = this.transfers;
    let distance = [...rest.values()].reduce((total, change) => total + Math.abs(change), 0);
    let best = { end: length, distance };
    for (let end = length - 1; end >= Math.max(0, length - maxLag) && best.distance > 0; end--) {
      distance += this.leaveOut(present(this.transfers[end]), rest);
      if (distance < best.distance) best = { end, distance };
    }
    return best.end;
  }

  /** Adds an included transfer to what is unexplained, and returns by how much that grew. */
  private leaveOut(transfer: Transfer, rest: Map<string, number>): number {
    if (!this.included.has(transfer)) return 0;
    const shift = (account: string, amount: number): number => {
      const before = rest.get(account);
      if (before === undefined) return 0;
      rest.set(account, before + amount);
      return Math.abs(before + amount) - Math.abs(before);
    };
    return shift(transfer.from, -transfer.amount) + shift(transfer.to, transfer.amount);
  }

  private include(transfer: Transfer, isIncluded: boolean): void {
    if (isIncluded === this.included.has(transfer)) return;
    for (const set of [this.included, this.applied]) {
      if (isIncluded) set.add(transfer);
      else set.delete(transfer);
    }
    const amount = isIncluded ? transfer.amount : -transfer.amount;
    this.totals.set(transfer.from, (this.totals.get(transfer.from) ?? 0) - amount);
    this.totals.set(transfer.to, (this.totals.get(transfer.to) ?? 0) + amount);
  }
}
