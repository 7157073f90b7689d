/**
 * The anomalies of a run as every report shows them: those of all checkers in one list, each with its clearest order
 * first.
 */
import { anomaliesIn } from '../checker/anomalies.ts';
import type { Anomaly, CheckResult } from '../checker/checker.ts';
import type { Evidence, EvidenceOperation, PartialLinearization } from '../checker/evidence.ts';

export interface FoundAnomaly extends Anomaly {
  /** Name of the checker that found it. */
  readonly checker: string;
}

export function foundAnomalies(results: readonly CheckResult[]): readonly FoundAnomaly[] {
  return results.flatMap(result => anomaliesIn(result).map(anomaly => ({ ...anomaly, checker: result.checker })));
}

/**
 * The longest orders first. Of equally long ones, those come first that leave the fewest operations which may come next
 * and do not help, because they are the easiest to follow.
 */
export function clearestFirst({ partials }: Pick<Evidence, 'partials'>): readonly PartialLinearization[] {
  return partials.toSorted(
    (one, other) =>
      other.explained - one.explained || idleCount(one) - idleCount(other) || one.steps.length - other.steps.length,
  );
}

function idleCount({ next }: PartialLinearization): number {
  return next.filter(({ refused }) => refused === null).length;
}

/** What the table of an order says about the time of an operation; "" if it is bound to the time in which it ran. */
export function timeRemark({ completed, weakened }: EvidenceOperation): string {
  if (weakened.includes('call-forgotten')) return ' (at any time)';
  if (completed) return '';
  return weakened.includes('return-forgotten') ? ' (or later, or never)' : ' (outcome unknown)';
}
