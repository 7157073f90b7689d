/**
 * Turns the outcome of a run into its entry in the journal.
 */
import type { Guarantee } from '../../base/claims.ts';
import { guaranteeOf } from '../../checker/violations.ts';
import { faultKind } from '../../fault/kinds/catalogue.ts';
import { actualKind } from '../../history/event.ts';
import type { FaultWindow } from '../../history/history.ts';
import { exceptionFor } from '../../outcome/claims.ts';
import { type Execution, isTrial, type Purpose } from '../../outcome/journal/execution.ts';
import { standingsOf } from '../../outcome/journal/standing.ts';
import { isConclusive } from '../../outcome/verdict.ts';
import { planSize } from '../../report/audit/words.ts';
import { evidenceOf } from '../../report/journal/evidence.ts';
import { factsOf } from '../../report/journal/journal.ts';
import { type EntryOf, entriesOfType, type Unstamped } from '../../report/journal/schema.ts';
import { traceFields } from '../../report/leads/leads.ts';
import { isWrongResponse } from '../../run/self-test/mistake.ts';
import { guaranteesOf } from '../applicable/workloads.ts';
import { callRun, notStarted } from '../call-result.ts';
import type { CaseOutcome } from '../cases.ts';
import { answeredIn } from '../write-verdict.ts';
import type { JournalWriter } from './journal.ts';

export interface Circumstances extends Purpose, Pick<Execution, 'isCutShort' | 'isRemoved'> {
  readonly replaces?: CaseOutcome | undefined;
}

export function appendRun(
  journal: JournalWriter,
  outcome: CaseOutcome,
  { replaces, ...circumstances }: Circumstances,
): void {
  const { plan, run, error } = outcome;
  const { directory, ...result } = callRun(outcome);
  const suspectedKinds = (signature: string): readonly string[] =>
    plan.schedule.filter(({ id }) => suspectsOf(outcome, signature).includes(id)).map(({ kind }) => kind);
  const checks = run ? guaranteesOf(run.workload) : [];
  const entry: Unstamped<EntryOf<'run'>> = {
    ...{ type: 'run', ...circumstances, result, path: directory && journal.pathOf(directory) },
    ...(replaces?.directory && { replaces: journal.pathOf(replaces.directory) }),
    ...(outcome.alongside && { alongside: journal.pathOf(outcome.alongside) }),
    ...{ episode: plan.episode, nodes: plan.nodes.length, size: planSize(plan) },
    operations: run?.judgement.operationCount ?? 0,
    ...(run ? answeredIn(run.judgement) : { writes: 0, unanswered: [] }),
    ...(run && { succeeded: run.judgement.availability.total.ok, ...failoversIn(run.judgement.faults) }),
    ...(isWrongResponse(error) && { failsSelfTest: true }),
    planned: plannedFaults(outcome, circumstances.isCutShort === true),
    ...evidenceOf(outcome, { record: run?.record, claims: plan.claims, checks, suspectedKinds }),
    held: heldIn(outcome),
  };
  journal.append({ ...entry, ...(run?.trace && traceFields(entry, run.trace, entriesOfType(journal, 'run'))) });
}

/** Stands for runs that never began. Without an error, the reason is that no time was left. */
export function appendSkipped(
  journal: JournalWriter,
  { name, plan, error }: Pick<CaseOutcome, 'name' | 'plan'> & { readonly error?: Error },
): void {
  appendRun(journal, notStarted(name, plan, { out: journal.out, ...(error && { error }) }), { role: 'skipped' });
}

/** Whether a run of this name counts. */
export function hasHadTurn(journal: JournalWriter, name: string): boolean {
  const own = factsOf(journal).executions.filter(each => each.result.name === name && !isTrial(each));
  return standingsOf(own).some(({ excuse }) => excuse === null);
}

/** The ids of the faults that the diagnosis names. */
export function suspectsOf({ run }: CaseOutcome, signature: string): readonly number[] {
  return run?.judgement.diagnosis.findings.find(each => each.signature === signature)?.cases[0].faults ?? [];
}

function failoversIn(windows: readonly FaultWindow[]): Pick<Execution, 'failovers' | 'noFailoverWithinMs'> {
  const faults = windows.map(({ fault }) => fault);
  return {
    failovers: faults.flatMap(each =>
      each.failoverMs === undefined ? [] : { kind: actualKind(each), ms: each.failoverMs },
    ),
    noFailoverWithinMs: faults.find(each => each.noFailoverWithinMs)?.noFailoverWithinMs,
  };
}

/** A fault has an error only if it had its chance. */
function plannedFaults({ plan, run, end }: CaseOutcome, isCutShort: boolean): Execution['planned'] {
  return Array.from(new Set(plan.schedule.map(({ kind }) => kind)), kind => {
    if (!run || end !== 'complete') return { kind };
    const tried = run.judgement.faults.map(({ fault }) => fault).filter(fault => fault.kind === kind);
    if (tried.some(({ tookEffect }) => tookEffect)) return { kind };
    const skipped = run.facts.skipped.filter(fault => fault.kind === kind);
    const failure = skipped.find(({ id }) => tried.some(fault => fault.id === id));
    const error =
      failure?.reason ?? (isCutShort ? undefined : (tried[0]?.evidence ?? skipped[0]?.reason ?? 'it had no effect'));
    const isDeclared = run.faults.some(({ name }) => name === kind) || faultKind(kind, run.faults).runsUserCommands;
    return { kind, isDeclared, error };
  });
}

function heldIn({ run, plan, end, got }: CaseOutcome): Guarantee[] {
  const { problems = [], scope } = run?.record ?? {};
  if (!run || !scope || end !== 'complete' || !isConclusive(got) || run.facts.crashed !== null) return [];
  if (problems.some(({ kind }) => kind !== 'violation' && kind !== 'threshold')) return [];
  const broken = new Set(problems.flatMap(problem => (problem.kind === 'violation' ? [guaranteeOf(problem.id)] : [])));
  // A loss and a wrong read can hide each other.
  if (broken.has('durability') || broken.has('consistency')) broken.add('durability').add('consistency');
  // Replicas of which only one served reads have not shown that they converge.
  const ifValid = (name: string, guarantee: Guarantee): readonly Guarantee[] =>
    run.judgement.results.some(
      ({ checker, validity, stats }) => checker === name && validity === 'valid' && stats['compared'] !== 1,
    )
      ? [guarantee]
      : [];
  return [
    ...guaranteesOf(run.workload),
    ...ifValid('convergence', 'convergence'),
    ...ifValid('liveness', 'recovery'),
  ].filter(each => !broken.has(each) && !(plan.claims && exceptionFor(plan.claims, each, scope)));
}
