/**
 * The matrix of guarantees by fault families. A cell holds only with positive evidence: a fault of its family took effect in a
 * complete episode whose workload checks the guarantee.
 */
import { type FaultFamily, faultFamilies, type Guarantee, guaranteeNames } from '../../base/claims.ts';
import { sum } from '../../base/sum.ts';
import { exceptionFor } from '../../outcome/claims.ts';
import type { AuditCell, AuditRecord } from './schema.ts';

export function matrixOf(record: AuditRecord): AuditCell[] {
  const hasCustom = record.faults.some(({ family, unavailable }) => family === 'custom' && unavailable === null);
  const families = faultFamilies.filter(family => family !== 'custom' || hasCustom);
  return families.flatMap(family => guaranteeNames.map(guarantee => cellOf(record, guarantee, family)));
}

function cellOf(record: AuditRecord, guarantee: Guarantee, family: FaultFamily): AuditCell {
  const isHere = (other: Pick<AuditCell, 'guarantee' | 'family'>): boolean =>
    other.guarantee === guarantee && other.family === family;
  const held = record.held.filter(isHere);
  const total = (key: 'episodes' | 'operations' | 'faults'): number => sum(held.map(each => each[key]));
  const findings = record.findings.flatMap((each, at) =>
    each.guarantee === guarantee && each.families.includes(family) ? [at] : [],
  );
  const isViolated = findings.some(at => record.findings[at]?.status !== 'observed');
  const excuse = whyNotClaimed(record, guarantee, family);
  const state = isViolated ? 'violated' : held.length > 0 ? 'held' : excuse === null ? 'untested' : 'not claimed';
  const was = record.baseline?.cells.find(isHere)?.state ?? state;
  return {
    ...{
      guarantee,
      family,
      state,
      episodes: total('episodes'),
      operations: total('operations'),
      faults: total('faults'),
      findings,
    },
    reason: state === 'untested' ? whyUntested(record, family) : state === 'not claimed' ? excuse : null,
    was: was === state ? null : was,
  };
}

/** Null if it is claimed for some workload under some fault of the family. */
function whyNotClaimed(
  { claims, workloads, faults }: AuditRecord,
  guarantee: Guarantee,
  family: FaultFamily,
): string | null {
  const possible = faults.filter(fault => fault.family === family && fault.unavailable === null);
  const exceptions = workloads
    .filter(({ unavailable }) => unavailable === null)
    .flatMap(({ name }) =>
      (possible.length > 0 ? possible : [{ kind: '', family }]).map(fault =>
        exceptionFor(claims, guarantee, { workload: name, faults: [fault] }),
      ),
    );
  return exceptions.includes(undefined) ? null : (exceptions[0]?.reason ?? null);
}

function whyUntested({ faults, findings, held, inconclusive, workloads }: AuditRecord, family: FaultFamily): string {
  const own = faults.filter(fault => fault.family === family);
  const [first] = own;
  if (first?.unavailable && own.every(({ unavailable }) => unavailable !== null)) return first.unavailable;
  if (findings.some(({ families }) => families.includes(family))) return 'another finding got in the way';
  if (held.some(cell => cell.family === family)) return 'no workload that ran checks it';
  if (inconclusive.some(({ kinds }) => (first ? own.some(({ kind }) => kinds.includes(kind)) : kinds.length === 0)))
    return 'its episodes were inconclusive';
  if (own.some(({ effective }) => effective > 0)) return 'another finding got in the way';
  if (own.some(({ episodes }) => episodes > 0)) return 'no fault took effect while operations succeeded';
  const failsAnyway = (name: string): boolean =>
    findings.some(({ workload, kinds }) => workload === name && kinds.length === 0);
  return workloads.every(({ name, unavailable }) => unavailable !== null || failsAnyway(name))
    ? 'every workload fails without faults'
    : 'the audit ended first';
}
