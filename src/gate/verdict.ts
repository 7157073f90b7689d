/**
 * From the results of the checkers and the facts of the run to one word and an exit code.
 *
 * Gravest first: fail, error, unknown, vacuous, limit, pass. So a finding is never hidden by something that merely broke, and
 * what was not examined never passes.
 */
import { type ExitCode, exitCode } from '../base/errors.ts';
import type { CheckResult } from '../checker/checker.ts';
import { dependsOnTime } from '../checker/violations.ts';
import type { Judgement } from '../judge/judging.ts';
import type { RunFacts } from '../run/run.ts';
import { headlineOf } from './headline.ts';
import { crossedThresholds, type Threshold } from './thresholds.ts';
import { beyondQuarantine, isAllKnown, isNew, quarantineInWords } from './quarantine.ts';
import { exitOf, type RunVerdict, runVerdicts } from './run-verdict.ts';

export interface Verdict {
  readonly verdict: RunVerdict;
  readonly exit: ExitCode;
  /** `Acknowledged writes were lost` */
  readonly title: string;
  /** Sentences that say why; for a pass, what was shown. */
  readonly reasons: readonly string[];
}

/** `facts` is null when a history is judged on its own. */
export function conclude(judgement: Judgement, facts: RunFacts | null, thresholds: readonly Threshold[] = []): Verdict {
  const { findings } = judgement.diagnosis;
  const reasons: Record<RunVerdict, readonly string[]> = {
    fail: [
      ...(isAllKnown(judgement.diagnosis) ? [] : summaries(judgement, 'invalid')),
      ...quarantineInWords(findings.filter(isNew)),
      ...(facts?.crashed ? [facts.crashed] : []),
      ...beyondQuarantine(judgement.diagnosis),
    ],
    error: [...(facts?.errors ?? []), ...unknowns(judgement, reason => reason === 'crash')],
    unknown: [...(facts?.notReady ?? []), ...unknowns(judgement, reason => reason !== 'crash' && reason !== 'no-data')],
    vacuous: [...unknowns(judgement, reason => reason === 'no-data'), ...unjudged(judgement, thresholds)],
    limit: crossedThresholds(judgement.results, thresholds),
    pass: [...summaries(judgement, 'valid'), ...quarantineInWords(findings)],
  };
  const found = runVerdicts.find(candidate => reasons[candidate].length > 0) ?? 'pass';
  const isExcused = facts?.starved !== undefined && mayBeForLackOfTime(found, judgement, facts);
  const verdict = isExcused ? (reasons.error.length > 0 ? 'error' : 'unknown') : found;
  const excuse = isExcused ? [...reasons.error, `${facts.starved}, so what depends on time was not judged`] : [];
  const exit = facts?.interrupted ? exitCode.interrupted : exitOf[verdict];
  const remarks = verdict === 'pass' ? [] : (facts?.traffic?.remarks ?? []);
  const title = headlineOf(verdict, judgement, Boolean(facts?.crashed));
  return { verdict, exit, title, reasons: [...excuse, ...reasons[found], ...remarks] };
}

/** A wrong answer stays wrong however slow the machine was, and a node that died is dead. */
function mayBeForLackOfTime(verdict: RunVerdict, { diagnosis }: Judgement, { crashed }: RunFacts): boolean {
  if (verdict !== 'fail') return verdict !== 'pass' && verdict !== 'error';
  const news = diagnosis.findings.filter(isNew);
  const isExplained = crashed === null && diagnosis.unexplained === 0 && news.length > 0;
  return isExplained && news.every(({ violation }) => dependsOnTime(violation));
}

/** `coverage` judges the test, and not the system. */
function unjudged({ results }: Judgement, thresholds: readonly Threshold[]): readonly string[] {
  const judges = ({ checker, isMeasure }: CheckResult): boolean =>
    checker !== 'coverage' && (!isMeasure || thresholds.some(threshold => threshold.checker === checker));
  return results.some(judges) ? [] : ['no checker judged the answers, and no threshold what was measured'];
}

function summaries({ results }: Judgement, wanted: CheckResult['validity']): readonly string[] {
  return results.filter(({ validity }) => validity === wanted).map(({ checker, summary }) => `${checker}: ${summary}`);
}

type Reason = Extract<CheckResult, { readonly validity: 'unknown' }>['reason'];

function unknowns(judgement: Judgement, wanted: (reason: Reason) => boolean): readonly string[] {
  return judgement.results.flatMap(result =>
    result.validity === 'unknown' && wanted(result.reason) ? [`${result.checker}: ${result.detail}`] : [],
  );
}

/** The exit code of several runs or histories. */
export function gravest(exits: readonly ExitCode[]): ExitCode {
  const order: readonly ExitCode[] = [
    exitCode.interrupted,
    exitCode.fail,
    exitCode.software,
    exitCode.unavailable,
    exitCode.usage,
    exitCode.unknown,
    exitCode.vacuous,
    exitCode.limit,
  ];
  return order.find(candidate => exits.includes(candidate)) ?? exitCode.pass;
}
