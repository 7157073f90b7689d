/**
 * Decides which problems of a run fall outside the claims of its store. They are reported as observed behaviour.
 *
 * An exception applies to the rest of the run once one of its faults has begun, so it can hide a violation that another fault caused.
 * An audit therefore never combines such a fault with others.
 */
import type { ClaimException, Claims, Guarantee } from '../base/claims.ts';
import { guaranteeOf } from '../checker/violations.ts';
import type { Problem, RunRecord } from './record.ts';
import type { NamedFault } from './scope.ts';

export interface Conditions {
  readonly workload: string;
  readonly faults: readonly NamedFault[];
}

/** Undefined if the store claims the guarantee under these conditions. */
export function exceptionFor(
  { except }: Claims,
  guarantee: Guarantee,
  { workload, faults }: Conditions,
): ClaimException | undefined {
  return except.find(
    ({ guarantees, under, workloads }) =>
      (guarantees.includes(guarantee) || (guarantee === 'consistency' && guarantees.includes('durability'))) &&
      (workloads?.includes(workload) ?? true) &&
      (under === undefined || faults.some(({ kind, family }) => under.includes(kind) || under.includes(family))),
  );
}

export function unclaimedProblems(
  { problems, scope }: RunRecord,
  claims: Claims | undefined,
): ReadonlyMap<Problem, ClaimException> {
  if (!claims || !scope) return new Map();
  return new Map(
    problems.flatMap(problem => {
      const guarantee = guaranteeAtStake(problem);
      const exception = guarantee && exceptionFor(claims, guarantee, scope);
      if (!exception) return [];
      const before = problem.kind === 'violation' ? problem.faultsBefore : undefined;
      const faults = scope.faults.filter(({ kind }) => before?.includes(kind) ?? true);
      // A later fault can turn a stale read into a loss, but it cannot have caused that read.
      const early = before && guarantee === 'durability' ? 'consistency' : guarantee;
      return exceptionFor(claims, early, { ...scope, faults }) ? [[problem, exception] as const] : [];
    }),
  );
}

function guaranteeAtStake(problem: Problem): Guarantee | null {
  if (problem.kind === 'violation') return guaranteeOf(problem.id);
  // It may be a lost write.
  if (problem.kind === 'undiagnosed') return 'durability';
  return problem.kind === 'undecided' && problem.code === 'not-ready' ? 'recovery' : null;
}
