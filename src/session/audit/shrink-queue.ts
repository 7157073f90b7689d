/**
 * Decides when the findings of an audit are shrunk, and for how long. Breadth comes first: an early, harmless finding must not
 * use the time in which a severe one would be found.
 */
export interface Budget {
  readonly leftMs: () => number;
  readonly elapsedMs: () => number;
}

/** Of the whole budget at its end, and of the remaining time before that. */
const shrinkShare = 1 / 3;
const longestShrinkMs = 300_000;
/** The last runs must end in time. */
const usableShare = 0.9;

export class ShrinkQueue<T> {
  private readonly budget: Budget;
  private readonly shrink: (item: T, budgetMs: number) => Promise<void>;
  private readonly held: T[] = [];
  private released = 0;
  private done: Promise<void> = Promise.resolve();

  constructor(budget: Budget, shrink: (item: T, budgetMs: number) => Promise<void>) {
    this.budget = budget;
    this.shrink = shrink;
  }

  /** Called after every episode. `hasBreadth`: every workload and fault kind has had its turn. */
  add(items: readonly T[], { hasBreadth }: { readonly hasBreadth: boolean }): void {
    this.held.push(...items);
    if (hasBreadth || this.isLate()) this.release();
  }

  /** Shrinks what is left. */
  finish(): Promise<void> {
    this.release();
    return this.done;
  }

  private release(): void {
    for (const item of this.held.splice(0)) {
      this.released++;
      this.done = this.done.then(() => {
        const share = Math.min(usableShare / this.released--, this.isLate() ? 1 : shrinkShare);
        return this.shrink(item, Math.min(longestShrinkMs, share * this.budget.leftMs()));
      });
    }
  }

  private isLate(): boolean {
    const { leftMs, elapsedMs } = this.budget;
    return leftMs() <= shrinkShare * (leftMs() + elapsedMs());
  }
}
