/** The counts of faults as 0.1.0 named them in `Coverage`. */

/** The old name of the statistic `faults that took effect`. It is stored, but not shown. */
export const oldEffectStat = 'faults that bit';

export interface OldFaultCounts {
  /** Null when the plan is unknown. */
  readonly planned: number | null;
  readonly ended: number;
  /** @deprecated Use `withEffect`. */
  readonly bitten: number;
  /** @deprecated Use `withoutEffect`. */
  readonly unbitten: readonly string[];
}

type FaultCounts = Record<'begun' | 'withEffect', number> & Record<'withoutEffect' | 'unended', readonly string[]>;

export function withOldCounts(counts: FaultCounts, planned: number | undefined): FaultCounts & OldFaultCounts {
  const { begun, withEffect, withoutEffect, unended } = counts;
  return {
    ...counts,
    planned: planned ?? null,
    ended: begun - unended.length,
    bitten: withEffect,
    unbitten: withoutEffect,
  };
}
