/**
 * Which quarantine entries apply to an episode of an audit, whose faults come from no nemesis.
 *
 * An entry that was written for `run` covers the episodes with a fault of its nemesis's families, so a known loss under crashes does not
 * hide a new one under partitions. Consistency anomalies depend on timing, which every fault changes, so their entries cover all episodes.
 */
import type { FaultFamily } from '../base/claims.ts';
import { orElse } from '../base/or-else.ts';
import { guaranteeOf } from '../checker/violations.ts';
import type { KnownFinding } from '../diagnosis/finding.ts';
import { signaturesOf } from '../diagnosis/signature.ts';
import { familyOf } from '../fault/family.ts';
import type { Parameters } from '../fault/fault.ts';
import { faultKind } from '../fault/kinds/catalogue.ts';
import { auditNemesis } from '../base/names.ts';
import type { PlannedRun } from '../run/plan.ts';
import { declaredFaults } from '../system/endpoints/command-fault.ts';
import { roundKinds } from '../fault/rounds/rounds.ts';
import { nemesisByName } from './nemesis/nemesis.ts';

export function coversEpisode(entry: KnownFinding, planned: PlannedRun): boolean {
  const { plan, faults } = planned;
  if (entry.nemesis.includes(auditNemesis)) return true;
  if (signaturesOf(entry).some(signature => guaranteeOf(signature.split(':')[0] ?? '') === 'consistency')) return true;
  // The file of a custom nemesis may not exist where the audit runs.
  const named = orElse(() => entry.nemesis.flatMap(name => familiesOf(name, planned)), null);
  if (named?.length === 0) return true;
  return plan.schedule.some(({ kind, parameters }) => named?.includes(familyOf(faultKind(kind, faults), parameters)));
}

function familiesOf(nemesis: string, { plan, faults }: PlannedRun): readonly FaultFamily[] {
  const { body } = nemesisByName(nemesis, faults, declaredFaults(plan.system));
  if (body.type === 'rounds') return roundKinds.map(kind => familyOf(faultKind(kind)));
  return (body.type === 'steps' ? body.steps : body.faults).flatMap(step =>
    'kind' in step ? [familyOf(faultKind(step.kind, faults), step.parameters as Parameters)] : [],
  );
}
