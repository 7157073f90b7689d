/**
 * A hybrid logical clock: its stamps are close to wall-clock time, and newer than every stamp that it has seen.
 *
 * A stamp is the greatest wall-clock time seen so far, a count for stamps with the same time, and the name of the node,
 * which makes it unique. So a write is newer than everything that its node knew, however slow the node's clock is.
 *
 * How it can mislead: when two nodes do not know of each other's writes, the faster wall clock still wins.
 *
 * Source: Kulkarni, Demirbas, Madappa, Avva, Leone, "Logical Physical Clocks" (2014).
 */
import type { BugName } from '../bugs.ts';

/** Compared from left to right. */
export type Stamp = readonly [wallMs: number, count: number, node: string];

export interface ClockOptions {
  readonly node: string;
  /** A clock that may jump, and may be wrong by seconds. */
  readonly wallMs: () => number;
  readonly bugs: ReadonlySet<BugName>;
}

export class HybridClock {
  private readonly options: ClockOptions;
  private lastMs = 0;
  private lastCount = 0;

  constructor(options: ClockOptions) {
    this.options = options;
  }

  /** Returns a stamp that is newer than all that were returned or witnessed before. */
  next(): Stamp {
    const { node, bugs } = this.options;
    const wallMs = Math.floor(this.options.wallMs());
    // BUG clock-wins: a slow clock gives a new write an older stamp than the write that it replaces.
    if (bugs.has('clock-wins')) return [wallMs, 0, node];
    if (wallMs > this.lastMs) {
      this.lastMs = wallMs;
      this.lastCount = 0;
    } else this.lastCount++;
    return [this.lastMs, this.lastCount, node];
  }

  /** Notes a stamp of another node, or one from before a restart. */
  witness([wallMs, count]: Stamp): void {
    if (wallMs < this.lastMs) return;
    this.lastCount = wallMs > this.lastMs ? count : Math.max(this.lastCount, count);
    this.lastMs = wallMs;
  }
}

export function isNewer(a: Stamp, b: Stamp): boolean {
  if (a[0] !== b[0]) return a[0] > b[0];
  if (a[1] !== b[1]) return a[1] > b[1];
  return a[2] > b[2];
}
