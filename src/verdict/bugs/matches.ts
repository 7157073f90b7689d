/**
 * Which violations of a run may be known bugs, and which controls must confirm that.
 *
 * A history cannot show which fault caused a violation. So the plan runs again without the trigger, where a new bug has the same chance
 * to show as it would have without the known one. A violation that is far larger than the bug's is checked with the bug's own plan,
 * because only runs of one plan can be compared.
 */
import { crashKey } from '../../base/fingerprint.ts';
import {
  type Cause,
  isTriggeredBy,
  type KnownBug,
  looksLike,
  type Symptom,
  symptomsOf,
  withoutWorkload,
} from '../../diagnosis/known-bug.ts';
import type { Policy } from '../policy.ts';
import type { ControlRequest, RunRecord, ViolationProblem } from '../record.ts';
import type { TriedFault } from '../scope.ts';
import { waivedSignatures } from '../quarantine.ts';

export interface Match {
  readonly violation: ViolationProblem;
  readonly symptom: string;
  readonly bug: KnownBug;
  readonly cause: Cause;
}

/** Open, and not expired. */
export function activeBugs({ bugs = [], date }: Pick<Policy, 'bugs' | 'date'>): readonly KnownBug[] {
  return bugs.filter(({ status, expires = date }) => status === 'open' && expires >= date);
}

/** The signatures behind which the checkers must look for further violations. */
export function excusedSignatures(policy: Policy, workload: string): readonly string[] {
  const symptoms = activeBugs(policy).flatMap(({ causes }) => causes.flatMap(symptomsOf));
  const ofBugs = [...new Set(symptoms)].map(symptom => (symptom.includes(':') ? symptom : `${symptom}:${workload}`));
  return [...waivedSignatures(policy), ...ofBugs];
}

export function symptomIn({ scope }: RunRecord, { signature, fingerprint }: ViolationProblem): Symptom {
  return { symptom: withoutWorkload(signature, scope?.workload ?? ''), fingerprint };
}

export function faultsBefore({ scope }: RunRecord, violation: ViolationProblem): readonly TriedFault[] {
  return (scope?.faults ?? []).filter(({ kind }) => violation.faultsBefore?.includes(kind) ?? true);
}

/** Causes that list the symptom come before those of which it is only a consequence. */
export function matchesIn(record: RunRecord, bugs: readonly KnownBug[]): readonly Match[] {
  const violations = record.problems.filter(problem => problem.kind === 'violation');
  const isListed = ({ cause, symptom }: Match): number => Number(cause.symptoms.includes(symptom));
  return violations.flatMap(violation => {
    const seen = symptomIn(record, violation);
    return bugs
      .flatMap(bug => bug.causes.map(cause => ({ violation, symptom: seen.symptom, bug, cause })))
      .filter(({ cause }) => looksLike(cause, seen) && isTriggeredBy(cause, faultsBefore(record, violation)))
      .toSorted((one, other) => isListed(other) - isListed(one));
  });
}

export function controlsFor(record: RunRecord, policy: Policy): readonly ControlRequest[] {
  if (policy.skipsControls) return [];
  const matches = matchesIn(record, activeBugs(policy));
  const triggers = matches.filter(each => needsControl(each, policy)).map(({ cause }) => cause.trigger);
  // Each part of a trigger is removed in turn, so that the other parts are still tested.
  const turns = Math.max(0, ...triggers.map(({ length }) => length));
  const removals = Array.from({ length: turns }, (_, turn) => ({
    without: [...new Set(triggers.flatMap(trigger => trigger[turn % trigger.length] ?? []))].toSorted(),
  }));
  const grown = matches.filter(({ bug, symptom, violation }) =>
    isMuchWorse(bug, { symptom, ...violation }, record.observations?.served),
  );
  return [...removals, ...Array.from(new Set(grown.map(({ bug }) => bug.name)), planOf => ({ planOf }))];
}

/**
 * A crash is identified by its fingerprint, but it ends the run, so a gate tests the other faults in its control. An audit has further
 * episodes for that. A crash state has had its own control, and the plan of a bug has no faults but its trigger.
 */
function needsControl({ bug, cause }: Match, { isExploratory, replayOf }: Policy): boolean {
  const isIdentified = isExploratory === true && crashKey(cause.fingerprint) !== '';
  return bug.name !== replayOf && !isIdentified && !cause.fingerprint?.lost;
}

/** Small extents vary by more than any factor. */
const slack = 3;

/** A longer run or a faster machine serves more operations, and may show that much more of the same bug. */
export function isMuchWorse(
  bug: KnownBug,
  seen: { readonly symptom: string; readonly extent?: number },
  served = 0,
): boolean {
  const scale = Math.max(1, served / (bug.operations ?? Infinity));
  return bug.extent !== undefined && (seen.extent ?? 1) > scale * (2 * (bug.extent[seen.symptom] ?? 0) + slack);
}
