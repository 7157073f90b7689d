/**
 * The runs of one call as data for its reporters.
 */
import type { OrdealError } from '../base/errors.ts';
import { withoutUndefined } from '../base/json-object.ts';
import { defaultPolicy, expectationInWords } from '../outcome/policy.ts';
import { failedStart, outOfTime } from '../outcome/problems.ts';
import { isNew } from '../outcome/quarantine.ts';
import { decideRun } from '../outcome/run.ts';
import { isConclusive } from '../outcome/verdict.ts';
import { type CallResult, type CallRun, callResult, resultOf } from '../report/call/call.ts';
import { describeSystem, type Plan } from '../run/plan.ts';
import { createRunDirectory } from '../run/run-directory.ts';
import type { CaseOutcome } from './cases.ts';
import { unlistedAnswers } from './unlisted-answers.ts';
import { decideWithoutHistory, writePolicy } from './write-verdict.ts';

/** Much smaller than the outcome, which has everything that the checkers found. */
export function callRun(outcome: Omit<CaseOutcome, 'error'>): CallRun {
  const { name, plan, expect, seconds, run, directory } = outcome;
  const warnings = run ? unlistedAnswers(run.judgement, plan.workload) : [];
  return {
    name,
    ...{ system: describeSystem(plan), workload: plan.workload, nemesis: [...plan.nemesis], seed: plan.seed },
    ...resultOf(outcome),
    ...(outcome.verdict.scope && { scope: [...outcome.verdict.scope] }),
    ...(isConclusive(outcome.got) && {
      tested: withoutUndefined({ scope: run?.record?.scope, untouched: run?.record?.untouched }),
    }),
    expected: expect && expectationInWords(expect),
    seconds: Number(seconds.toFixed(3)),
    ...(warnings.length > 0 && { warnings: [...warnings] }),
    findings: (run?.judgement.diagnosis.findings ?? []).map(finding => ({
      signature: finding.signature,
      title: finding.title,
      cases: finding.cases.length + finding.leftOut,
      sentences: [...finding.cases[0].sentences],
      ...(outcome.observed.some(({ signature }) => signature === finding.signature) && { claimed: false as const }),
      ...(isNew(finding) || !finding.quarantine ? {} : { quarantinedUntil: finding.quarantine.expires }),
    })),
    directory,
  };
}

/** It has a directory, so that a report of `out` does not pass either. Without an error, the reason is that no time was left. */
export function notStarted(
  name: string,
  plan: Plan,
  { out, error }: { readonly out: string; readonly error?: Error },
): CaseOutcome {
  const directory = createRunDirectory(out, plan, { isLatest: false });
  writePolicy(directory, defaultPolicy);
  const decision = decideWithoutHistory(error ? failedStart(error) : outOfTime, {
    directory,
    policy: defaultPolicy,
    ...(error && { error }),
  });
  return {
    ...decision,
    name,
    plan,
    expect: null,
    seconds: 0,
    run: null,
    directory: directory.path,
    error: error ?? null,
  };
}

/** The call that ended because of what was asked for: no run was even planned. `target` is what stands after `ordeal run`. */
export function refusedCall(error: OrdealError, target: string, startedAt: string): CallResult {
  const choices = { name: 'configuration', system: target, workload: '', nemesis: [], seed: '', expected: null };
  const run = { ...choices, ...resultOf(decideRun(failedStart(error))), seconds: 0, findings: [], directory: null };
  return callResult([run], { startedAt, seconds: 0 });
}
