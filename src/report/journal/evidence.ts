/**
 * The facts of an execution that follow from its record and its decision, for a live run as for a recovered one.
 */
import type { Claims, Guarantee } from '../../base/claims.ts';
import { dependsOnTime, guaranteeOf, violations } from '../../checker/violations.ts';
import { ambiguities, guaranteeAtStake, unclaimedProblems } from '../../outcome/claims.ts';
import type { Execution, Sighting } from '../../outcome/journal/execution.ts';
import type { RunRecord, ViolationProblem } from '../../outcome/record.ts';
import type { Decision } from '../../outcome/run.ts';
import { plannedKind } from '../../outcome/scope.ts';

interface Circumstances {
  readonly record: RunRecord | undefined;
  readonly claims?: Claims | undefined;
  /** The guarantees that the workload checks. */
  readonly checks?: readonly Guarantee[];
  /** The planned kinds of the faults that the diagnosis names. @default all that began */
  readonly suspectedKinds?: (signature: string) => readonly string[];
}

export function evidenceOf(
  { blocking, waived, observed, end }: Decision,
  { record, claims, checks = [], suspectedKinds = () => [] }: Circumstances,
): Pick<Execution, 'end' | 'begun' | 'violations' | 'contradicted'> {
  const begun = record?.scope?.faults ?? [];
  const sightings = (problems: readonly ViolationProblem[], status: Sighting['status']): Sighting[] =>
    problems.map(({ id, signature, title, faultsBefore }) => {
      const possible = begun.filter(({ kind }) => faultsBefore?.includes(kind) ?? true);
      const suspected = possible.filter(fault => suspectedKinds(signature).includes(plannedKind(fault)));
      return {
        ...{ signature, title, status, guarantee: guaranteeOf(id) },
        isWrongResponse: violations.some(({ name }) => name === id && !dependsOnTime(name)),
        suspects: (suspected.length > 0 ? suspected : possible).map(({ kind, family }) => ({ kind, family })),
      };
    });
  const unclaimed = record && ambiguities(record, claims).length === 0 ? unclaimedProblems(record, claims) : null;
  const atStake = new Set(
    record?.problems.flatMap(each => (unclaimed?.has(each) ? [] : (guaranteeAtStake(each) ?? []))),
  );
  // A read that misses a lost write is inconsistent as well.
  if (atStake.has('durability') && checks.includes('consistency')) atStake.add('consistency');
  return {
    end,
    begun: begun.map(({ kind, family, effective, plannedAs }) => ({ kind, family, effective, plannedAs })),
    violations: [
      ...sightings(blocking, 'violated'),
      ...sightings(waived, 'quarantined'),
      ...sightings(observed, 'observed'),
    ],
    contradicted: [...atStake],
  };
}
