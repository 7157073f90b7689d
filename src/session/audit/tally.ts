/**
 * Adds the outcome of an episode to the record of its audit. It only counts; the run was decided in `outcome`.
 */
import { basename } from 'node:path';
import type { FaultFamily, Guarantee } from '../../base/claims.ts';
import { sum } from '../../base/sum.ts';
import { guaranteeOf } from '../../checker/violations.ts';
import { signaturesOf } from '../../diagnosis/signature.ts';
import { exceptionFor } from '../../outcome/claims.ts';
import type { ViolationProblem } from '../../outcome/record.ts';
import { type NamedFault, plannedKind } from '../../outcome/scope.ts';
import { isConclusive, isRoutine } from '../../outcome/verdict.ts';
import type { AuditFinding, AuditRecord } from '../../report/audit/schema.ts';
import { planSize } from '../../report/audit/words.ts';
import type { CaseOutcome } from '../cases.ts';
import type { FinishedRun } from '../session.ts';
import { guaranteesOf } from './survey/workloads.ts';

export function tallyEpisode(record: AuditRecord, outcome: CaseOutcome): void {
  const { plan, run, got, verdict, directory } = outcome;
  if (outcome.end === 'interrupted' && !isConclusive(got)) return;
  record.episodes++;
  const scope = run?.record?.scope;
  for (const fault of record.faults) if (plan.schedule.some(({ kind }) => kind === fault.kind)) fault.episodes++;
  if (!isConclusive(got) && !isRoutine(got)) {
    const kinds = [...new Set(plan.schedule.map(({ kind }) => kind))];
    record.inconclusive.push({
      workload: plan.workload,
      kinds,
      reason: verdict.reasons[0] ?? verdict.title,
      run: basename(directory ?? ''),
    });
  }
  if (!run || !scope || !isConclusive(got)) return;
  for (const workload of record.workloads) if (workload.name === plan.workload) workload.episodes++;
  for (const fault of record.faults)
    fault.effective += sum(scope.faults.map(({ kind, effective }) => (kind === fault.kind ? effective : 0)));
  const effective = scope.faults.filter(fault => fault.effective > 0);
  const families = scope.faults.length > 0 && effective.length === 0 ? [] : familiesOf(effective);
  for (const guarantee of heldIn(run, outcome).filter(each => !exceptionFor(record.claims, each, scope))) {
    for (const family of families) {
      let cell = record.held.find(each => each.guarantee === guarantee && each.family === family);
      if (!cell) record.held.push((cell = { guarantee, family, episodes: 0, operations: 0, faults: 0 }));
      cell.episodes++;
      cell.operations += run.judgement.operationCount;
      cell.faults += sum(effective.map(fault => (fault.family === family ? fault.effective : 0)));
    }
  }
}

/** The guarantees for which the run is positive evidence. */
function heldIn({ workload, judgement, facts, record }: FinishedRun, { end }: CaseOutcome): readonly Guarantee[] {
  const problems = record?.problems ?? [];
  if (
    end !== 'complete' ||
    facts.crashed !== null ||
    problems.some(({ kind }) => kind !== 'violation' && kind !== 'threshold')
  )
    return [];
  const broken = new Set(problems.flatMap(problem => (problem.kind === 'violation' ? [guaranteeOf(problem.id)] : [])));
  // A loss and a wrong read can hide each other.
  if (broken.has('durability') || broken.has('consistency')) broken.add('durability').add('consistency');
  const ifValid = (name: string, guarantee: Guarantee): readonly Guarantee[] =>
    judgement.results.some(({ checker, validity }) => checker === name && validity === 'valid') ? [guarantee] : [];
  return [
    ...guaranteesOf(workload),
    ...ifValid('convergence', 'convergence'),
    ...ifValid('liveness', 'recovery'),
  ].filter(each => !broken.has(each));
}

/** Returns the findings that are new, the most severe first. */
export function tallyFindings(record: AuditRecord, outcome: CaseOutcome): readonly AuditFinding[] {
  const { plan, run, directory, blocking, waived, observed } = outcome;
  const begun = run?.record?.scope?.faults ?? [];
  const add = ({ id, signature, title }: ViolationProblem, status: AuditFinding['status']): readonly AuditFinding[] => {
    const known = record.findings.find(
      each =>
        each.status === status &&
        signaturesOf(each).includes(signature) &&
        each.kinds.every(name => begun.some(({ kind }) => kind === name)),
    );
    if (known) known.episodes++;
    if (known) return [];
    const suspects = suspectsOf(outcome, signature);
    const suspected = begun.filter(each =>
      plan.schedule.some(fault => fault.kind === plannedKind(each) && suspects.includes(fault.id)),
    );
    const finding: AuditFinding = {
      ...{ signature, title, status, guarantee: guaranteeOf(id), workload: plan.workload },
      ...attributedTo(suspected.length > 0 ? suspected : begun),
      ...{ episodes: 1, afterSeconds: record.seconds, run: basename(directory ?? ''), rate: null },
      plan: { size: planSize(plan), isShrunk: false },
    };
    record.findings.push(finding);
    return [finding];
  };
  return [
    ...blocking.flatMap(each => add(each, 'violated')),
    ...waived.flatMap(each => add(each, 'quarantined')),
    ...observed.flatMap(each => add(each, 'observed')),
  ];
}

/** The ids of the faults that the diagnosis names. */
export function suspectsOf({ run }: CaseOutcome, signature: string): readonly number[] {
  return run?.judgement.diagnosis.findings.find(each => each.signature === signature)?.cases[0].faults ?? [];
}

export function attributedTo(faults: readonly NamedFault[]): Pick<AuditFinding, 'kinds' | 'families'> {
  return { kinds: [...new Set(faults.map(({ kind }) => kind))].toSorted(), families: familiesOf(faults) };
}

function familiesOf(faults: readonly NamedFault[]): FaultFamily[] {
  return faults.length === 0 ? ['none'] : [...new Set(faults.map(({ family }) => family))];
}
