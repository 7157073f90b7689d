/**
 * The runs of one call as data for its reporters.
 */
import { exitCode, formatPlace, type OrdealError } from '../base/errors.ts';
import { ordealVersion } from '../base/package-files.ts';
import { hideInOwnWords } from '../base/secrets/secrets.ts';
import { isNew } from '../gate/quarantine.ts';
import type { CallResult, CallRun } from '../report/call/call.ts';
import { describeSystem, type Plan } from '../run/plan.ts';
import { createRunDirectory } from '../run/run-directory.ts';
import { type CaseOutcome, expectationInWords } from './cases.ts';
import { unlistedAnswers } from './unlisted-answers.ts';
import { writeWithoutHistory } from './write-verdict.ts';

export function callResult(
  runs: readonly CallRun[],
  call: Pick<CallResult, 'startedAt' | 'seconds' | 'exit'>,
): CallResult {
  return hideInOwnWords({ version: 1, ordeal: ordealVersion(), ...call, runs: [...runs] });
}

/** Much smaller than the outcome, which has everything that the checkers found. */
export function callRun(outcome: CaseOutcome): CallRun {
  const { name, plan, got, expect, asExpected, exit, seconds, run, directory, error } = outcome;
  const warnings = run ? unlistedAnswers(run.judgement, plan.workload) : [];
  return {
    name,
    ...choicesIn(plan),
    verdict: got,
    title: run?.verdict.title ?? notStarted,
    reasons: [...(run?.verdict.reasons ?? reasonsOf(error))],
    expected: expect && expectationInWords(expect),
    asExpected,
    exit,
    seconds: Number(seconds.toFixed(3)),
    ...(warnings.length > 0 && { warnings: [...warnings] }),
    findings: (run?.judgement.diagnosis.findings ?? []).map(finding => ({
      signature: finding.signature,
      title: finding.title,
      cases: finding.cases.length + finding.leftOut,
      sentences: [...finding.cases[0].sentences],
      ...(isNew(finding) || !finding.quarantine ? {} : { quarantinedUntil: finding.quarantine.expires }),
    })),
    directory,
  };
}

/** A short run may test nothing by chance. That counts against its case only if no other run of it has passed or failed. */
export function excusingVacuous(runs: readonly CallRun[]): readonly CallRun[] {
  const tested = new Set(runs.flatMap(({ name, verdict }) => (verdict === 'pass' || verdict === 'fail' ? [name] : [])));
  return runs.map(run =>
    run.verdict === 'vacuous' && tested.has(run.name) ? { ...run, asExpected: true, exit: exitCode.pass } : run,
  );
}

/** What stands for runs for which no time was left. It has a directory, so that neither the call nor a report of `out` passes. */
export function withoutTurn(name: string, plan: Plan, out: string): CallRun {
  const reasons = [
    'the time of --for was up before its turn; give it more, or make regression plans smaller with ordeal minimise',
  ];
  const missed = { title: 'There was no time for it', reasons, exit: exitCode.vacuous };
  const directory = createRunDirectory(out, plan, { isLatest: false });
  writeWithoutHistory(directory, { verdict: 'vacuous', ...missed });
  return { name, ...choicesIn(plan), ...notRun(missed), directory: directory.path };
}

const notStarted = 'The run could not start';

/** The call that ended because of what was asked for: no run was even planned. `target` is what stands after `ordeal run`. */
export function refusedCall(error: OrdealError, target: string, startedAt: string): CallResult {
  const { exit } = error;
  const choices = { system: target, workload: '', nemesis: [], seed: '' };
  const run = notRun({ title: notStarted, reasons: reasonsOf(error), exit });
  return callResult([{ name: 'configuration', ...choices, ...run }], { startedAt, seconds: 0, exit });
}

type Choices = Pick<CallRun, 'system' | 'workload' | 'nemesis' | 'seed'>;

function choicesIn(plan: Plan): Choices {
  return { system: describeSystem(plan), workload: plan.workload, nemesis: [...plan.nemesis], seed: plan.seed };
}

function notRun(why: Pick<CallRun, 'title' | 'reasons' | 'exit'>): Omit<CallRun, 'name' | keyof Choices> {
  return { verdict: 'not run', ...why, expected: null, asExpected: false, seconds: 0, findings: [], directory: null };
}

function reasonsOf(error: OrdealError | null): string[] {
  if (error === null) return [];
  const { message, place, hint } = error;
  return [message, place && `at: ${formatPlace(place)}`, hint && `hint: ${hint}`].filter(line => line !== null);
}
