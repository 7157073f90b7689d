/**
 * Runs the cases of a configuration one after the other, and compares each verdict with the expected one.
 *
 * A case that cannot be run does not stop the others; an abort does.
 *
 * How it can mislead: a case comes out as expected when the verdict is the expected one and, if anomalies were named, one
 * of them was found. A case that fails for another reason comes out as expected when no anomaly was named.
 */
import { join } from 'node:path';
import { present } from '../base/assert.ts';
import { type ExitCode, exitCode, OrdealError } from '../base/errors.ts';
import { type Clock, nanosPerSecond, noticeSignals } from '../base/time.ts';
import { decisiveIn } from '../checker/anomalies.ts';
import type { Property } from '../checker/checker.ts';
import { nodeDied } from '../checker/violations.ts';
import type { CaseExpectation } from '../config/run-cases.ts';
import type { RunVerdict } from '../gate/run-verdict.ts';
import { isAllKnown } from '../gate/quarantine.ts';
import type { Verdict } from '../gate/verdict.ts';
import type { Judgement } from '../judge/judging.ts';
import type { Plan, PlannedRun } from '../run/plan.ts';
import type { RunFacts } from '../run/run.ts';
import { type RunDirectory, runDirectory, writeJson } from '../run/run-directory.ts';
import { type CaseResult, caseResults } from '../report/run-exit.ts';
import { judgeRun } from './judge-run.ts';
import type { FinishedRun, SessionOptions } from './session.ts';
import { writeVerdict } from './write-verdict.ts';

export interface PlannedCase {
  readonly name: string;
  readonly planned: PlannedRun;
  /** Null: any verdict will do, and only a pass is good. */
  readonly expect: CaseExpectation | null;
  /** The case whose history is judged again, so that nothing is run. */
  readonly sameHistoryAs: string | null;
}

export interface CasesOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly run: (planned: PlannedRun, options: Pick<Required<SessionOptions>, 'onDirectory'>) => Promise<FinishedRun>;
  /** How often a case is tried again that said nothing about the system. @default 0 */
  readonly retries?: number;
  /** Called after each case. */
  readonly onOutcome: (outcome: CaseOutcome) => void;
}

export interface CaseOutcome {
  readonly name: string;
  readonly expect: CaseExpectation | null;
  readonly plan: Plan;
  readonly got: RunVerdict | 'not run' | 'interrupted';
  readonly asExpected: boolean;
  readonly exit: ExitCode;
  /** The expected violation, or the gravest that was found: `lost-write`. */
  readonly anomaly: string | null;
  readonly seconds: number;
  /** Null when the case could not be run. */
  readonly run: FinishedRun | null;
  /** Null when the case did not even begin. */
  readonly directory: string | null;
  /** Why the case could not be run. */
  readonly error: OrdealError | null;
}

/** Returns the outcomes of the cases that were begun. `rounds` repeat the same cases with other seeds. */
export async function runCases(
  rounds: readonly (readonly PlannedCase[])[],
  options: CasesOptions,
): Promise<readonly CaseOutcome[]> {
  const outcomes: CaseOutcome[] = [];
  const shown = new Map<string, readonly Property[]>();
  for (const [index, round] of rounds.entries()) {
    const recorded = new Map<string, FinishedRun>();
    for (const planned of round) {
      if (options.signal.aborted) return outcomes;
      const { name } = planned;
      const otherRuns = { earlier: shown.get(name) ?? [], moreToCome: index < rounds.length - 1 };
      const outcome = await tryCase({ ...planned, planned: { ...planned.planned, otherRuns } }, recorded, options);
      if (outcome.run) recorded.set(name, outcome.run);
      const properties = outcome.run?.judgement.results.flatMap(result => result.properties ?? []) ?? [];
      if (properties.length > 0) shown.set(name, properties);
      if (outcome.run && outcome.expect) remember(outcome);
      outcomes.push(outcome);
      options.onOutcome(outcome);
    }
  }
  return outcomes;
}

/** Lets `ordeal report` count the run as this call does. */
export function remember({ name, expect, exit, run, directory: path }: CaseOutcome, kind?: CaseResult['kind']): void {
  if (path === null) return;
  const [directory, expected] = [runDirectory(path), expect ? expectationInWords(expect) : 'pass'];
  try {
    const result: CaseResult = { name, expected, verdict: run?.verdict.verdict, exit, kind };
    writeJson(directory.cases, [...caseResults(directory), result]);
  } catch {
    // The disk may be full. The call itself ends with the right code.
  }
}

/** What a system did wrong is never tried again: a race that shows once in ten runs is still a bug. */
export async function tryCase(
  planned: PlannedCase,
  recorded: ReadonlyMap<string, FinishedRun>,
  { retries = 0, ...options }: Omit<CasesOptions, 'onOutcome'>,
): Promise<CaseOutcome> {
  const outcome = await runCase(planned, recorded, options);
  const isOurs = outcome.exit === exitCode.software || outcome.exit === exitCode.unavailable;
  if (!isOurs || retries <= 0 || options.signal.aborted) return outcome;
  const next = await tryCase(planned, recorded, { ...options, retries: retries - 1 });
  if (next.directory !== null && planned.sameHistoryAs === null) remember(outcome, 'retried');
  return next;
}

async function runCase(
  planned: PlannedCase,
  recorded: ReadonlyMap<string, FinishedRun>,
  { clock, run, signal }: Pick<CasesOptions, 'clock' | 'run' | 'signal'>,
): Promise<CaseOutcome> {
  const begin = clock.now();
  const seconds = (): number => (clock.now() - begin) / nanosPerSecond;
  let directory: string | null = null;
  const onDirectory = ({ path }: RunDirectory): void => {
    directory = path;
  };
  try {
    if (planned.sameHistoryAs === null) return compare(planned, await run(planned.planned, { onDirectory }));
    return compare(planned, { ...(await judgeAgain(planned, recorded)), seconds: seconds() });
  } catch (error) {
    if (!(error instanceof OrdealError)) throw error;
    return {
      name: planned.name,
      expect: planned.expect,
      plan: planned.planned.plan,
      got: signal.aborted ? 'interrupted' : 'not run',
      asExpected: false,
      exit: signal.aborted ? exitCode.interrupted : error.exit,
      anomaly: null,
      seconds: seconds(),
      run: null,
      directory,
      error,
    };
  }
}

/** Only the consistency model may differ: everything else in the plan is how the history came to be. */
async function judgeAgain(
  { name, planned, sameHistoryAs }: PlannedCase,
  recorded: ReadonlyMap<string, FinishedRun>,
): Promise<FinishedRun> {
  const run = recorded.get(present(sameHistoryAs));
  if (!run) {
    throw new OrdealError(`${name}: there is no history to judge again, because ${sameHistoryAs} did not run`, {
      code: 'NO_HISTORY',
      exit: exitCode.unknown,
    });
  }
  const { consistency } = planned.plan;
  const plan = { ...run.plan, ...(consistency === undefined ? {} : { consistency }) };
  const judged = await judgeRun({ ...run, plan });
  writeVerdict(join(run.directory.path, `verdict-${name.replace(/[^\w.-]/g, '_')}.json`), judged);
  await noticeSignals();
  return { ...run, ...judged, plan };
}

function compare({ name, expect }: PlannedCase, run: FinishedRun): CaseOutcome {
  const { judgement, verdict, seconds, facts } = run;
  const found = namesOf(judgement, facts);
  const words = (expect?.anomaly ?? []).map(word => word.toLowerCase());
  const wanted = found.find(({ names }) => words.some(word => names.toLowerCase().includes(word)));
  const isVerdict = verdict.verdict === (expect?.verdict ?? 'pass');
  const asExpected = !facts.interrupted && isVerdict && (words.length === 0 || wanted !== undefined);
  return {
    name,
    expect,
    plan: run.plan,
    got: facts.interrupted ? 'interrupted' : verdict.verdict,
    asExpected,
    exit: asExpected ? exitCode.pass : exitOf(verdict, expect),
    anomaly: wanted?.name ?? causeOf(run) ?? null,
    seconds,
    run,
    directory: run.directory.path,
    error: null,
  };
}

/** A known finding is not why a run has not passed. */
function causeOf({ judgement, verdict, facts }: FinishedRun): string | undefined {
  if (verdict.verdict === 'pass' || !isAllKnown(judgement.diagnosis)) return namesOf(judgement, facts)[0]?.name;
  return facts.crashed === null ? undefined : nodeDied.name;
}

/** Everything that `expect` can name: the findings, and what the checkers call their anomalies. */
function namesOf({ diagnosis, results }: Judgement, { crashed }: RunFacts) {
  return [
    ...diagnosis.findings.map(found => ({ name: found.violation, names: `${found.signature} ${found.title}` })),
    ...(crashed === null ? [] : [{ name: nodeDied.name, names: `${nodeDied.name} ${nodeDied.title}` }]),
    ...results.flatMap(decisiveIn).map(({ kind, signature }) => ({ name: kind, names: `${kind} ${signature}` })),
  ];
}

/** `fail (lost-write or stale-read)` */
export function expectationInWords({ verdict, anomaly }: CaseExpectation): string {
  return `${verdict}${anomaly.length > 0 ? ` (${anomaly.join(' or ')})` : ''}`;
}

/** The exit code of a case with another verdict than expected. An error of the harness says nothing about the system. */
function exitOf({ verdict, exit }: Verdict, expect: CaseExpectation | null): ExitCode {
  if (exit === exitCode.interrupted || expect === null) return exit;
  return verdict === 'error' ? exitCode.software : exitCode.fail;
}
