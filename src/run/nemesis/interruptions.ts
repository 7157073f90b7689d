/**
 * Counts the procedures that a fault interrupted. A plan proves nothing, since faults are skipped and steps take their own time. So both
 * must have taken effect, and the partition or outage must certainly have been in force while the procedure was under way.
 */
import { groupBy } from '../../base/group-by.ts';
import type { Nanos } from '../../base/names.ts';
import type { ProcedureCount } from '../../base/stakes.ts';

export interface Span {
  readonly kind: string;
  readonly isProcedure: boolean;
  readonly from: Nanos;
  readonly until: Nanos;
}

export function countInterruptions(spans: readonly Span[]): readonly ProcedureCount[] {
  const isInterrupted = ({ from, until }: Span): boolean =>
    spans.some(fault => !fault.isProcedure && fault.from < until && from < fault.until);
  const procedures = spans.filter(({ isProcedure }) => isProcedure);
  return Array.from(
    groupBy(procedures, ({ kind }) => kind),
    ([kind, own]) => ({ kind, count: own.length, overlapped: own.filter(isInterrupted).length }),
  );
}
