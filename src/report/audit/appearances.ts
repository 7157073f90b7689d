/**
 * The appearances of a finding: the workloads and faults with which it showed.
 */
import { symptomOf } from '../../diagnosis/signature.ts';
import type { Appearance, AuditFinding } from '../../journal/audit-schema.ts';

/** A finding of format 2 is its only appearance. */
export function appearancesOf(finding: AuditFinding): Appearance[] {
  const { signature, workload, kinds, families, episodes, run, rate, plan } = finding;
  return finding.appearances ?? [{ signature, workload, kinds, families, episodes, run, rate, plan }];
}

export interface Trigger {
  /** Replays without these faults passed. */
  readonly needs: readonly string[];
  readonly seenWith: readonly string[];
}

/** What every report names as the faults of a finding. */
export function triggerOf({ kinds, needs = [], seenWith = kinds }: Appearance): Trigger {
  return { needs, seenWith };
}

export function needsNoFault(finding: AuditFinding): boolean {
  return appearancesOf(finding).some(({ kinds }) => kinds.length === 0);
}

/** Whether it had faults, but its workload shows the same symptom without them. It then says nothing about these faults. */
export function isRepetition(appearance: Appearance, finding: AuditFinding): boolean {
  const isOriginal = (other: Appearance): boolean =>
    other.kinds.length === 0 && other.workload === appearance.workload && symptomOf(other) === symptomOf(appearance);
  return appearance.kinds.length > 0 && appearancesOf(finding).some(isOriginal);
}
