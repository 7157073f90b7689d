/**
 * Runs the cases of a configuration one after the other. A case that cannot be run does not stop the others; an abort does.
 */
import { join } from 'node:path';
import { exitCode, OrdealError } from '../base/errors.ts';
import { formatVersion } from '../base/format-version.ts';
import { orElse } from '../base/or-else.ts';
import { type Clock, nanosPerSecond, noticeSignals } from '../base/time.ts';
import type { Property } from '../checker/checker.ts';
import { policyOf } from '../config/policy.ts';
import { type CaseExpectation, expectationInWords } from '../outcome/policy.ts';
import { failedStart } from '../outcome/problems.ts';
import { decideRun, mayRetry } from '../outcome/run.ts';
import type { CaseResult } from '../outcome/stored-run.ts';
import { readJsonFile } from '../report/many-runs/read-files.ts';
import { casesSchema } from '../report/run-report/stored.ts';
import type { Plan, PlannedRun } from '../run/plan.ts';
import { runDirectory, writeJson } from '../run/run-directory.ts';
import type { MixAttempt } from './mix/mix.ts';
import { everyOutcome, isSameRun, narrowedTo, withRetries } from './mix/outcomes.ts';
import type { Attempt } from './session.ts';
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
  readonly run: (planned: PlannedRun, options: Pick<PlannedCase, 'name' | 'expect'>) => Promise<MixAttempt>;
  /** How often a case is tried again that said nothing about the system. @default 0 */
  readonly retries?: number;
  /** Called before a retry. */
  readonly onNotice?: (sentence: string) => void;
  /** Called after each attempt, with the one that it repeats. */
  readonly onAttempt?: (outcome: CaseOutcome, replaces?: CaseOutcome) => void;
  /** Called after each case. */
  readonly onOutcome: (outcome: CaseOutcome) => void;
}

export interface CaseOutcome extends Attempt {
  readonly name: string;
  readonly expect: CaseExpectation | null;
  readonly plan: Plan;
  readonly seconds: number;
  /** The other runs that its plan lists. */
  readonly others?: readonly CaseOutcome[];
  /** For one of those, the directory of the plan's own run. */
  readonly alongside?: string | null;
}

/** Returns the outcomes of the cases that were begun. `rounds` repeat the same cases with other seeds. */
export async function runCases(
  rounds: readonly (readonly PlannedCase[])[],
  options: CasesOptions,
): Promise<readonly CaseOutcome[]> {
  const outcomes: CaseOutcome[] = [];
  const shown = new Map<string, readonly Property[]>();
  for (const [index, round] of rounds.entries()) {
    const recorded = new Map<string, Attempt>();
    for (const planned of round) {
      if (options.signal.aborted) return outcomes;
      const { name } = planned;
      const otherRuns = { earlier: shown.get(name) ?? [], moreToCome: index < rounds.length - 1 };
      const dependents = round.filter(({ sameHistoryAs }) => sameHistoryAs === name);
      const each = { ...planned, planned: { ...planned.planned, otherRuns } };
      const outcome = await tryCase(each, recorded, { ...options, dependents });
      recorded.set(name, outcome);
      const properties = outcome.run?.judgement.results.flatMap(result => result.properties ?? []) ?? [];
      if (properties.length > 0) shown.set(name, properties);
      if (outcome.run && outcome.expect) remember(outcome);
      outcomes.push(...everyOutcome(outcome));
      everyOutcome(outcome).forEach(own => options.onOutcome(own));
    }
  }
  return outcomes;
}

/** Lets `ordeal report` count the run as this call does. */
export function remember({ name, expect, exit, run, directory: path }: CaseOutcome, kind?: CaseResult['kind']): void {
  if (path === null) return;
  const [directory, expected] = [runDirectory(path), expect ? expectationInWords(expect) : 'pass'];
  const result = { name, expected, verdict: run?.verdict.verdict, exit, kind };
  const all = [...(readJsonFile(directory.cases, casesSchema).value ?? []), result];
  // The disk may be full. The command still exits with the right code.
  const versioned = all.map(each => ({ version: formatVersion, ...each }));
  orElse(() => writeJson(directory.cases, versioned), undefined);
}

/** Runs a case, and retries it while its decision allows. */
export async function tryCase(
  each: PlannedCase,
  recorded: ReadonlyMap<string, Attempt>,
  { retries = 0, ...options }: Omit<CasesOptions, 'onOutcome'> & { readonly dependents?: readonly PlannedCase[] },
  replaces: readonly CaseOutcome[] = [],
): Promise<CaseOutcome> {
  const { name, expect, planned, sameHistoryAs } = each;
  const begin = options.clock.now();
  const { others, ...attempt }: MixAttempt = await (sameHistoryAs === null
    ? options.run(planned, { name, expect })
    : judgeAgain(each, recorded.get(sameHistoryAs)));
  const seconds = (options.clock.now() - begin) / nanosPerSecond;
  const replacedBy = (plan: Plan): CaseOutcome | undefined => replaces.find(earlier => isSameRun(earlier.plan, plan));
  // Each workload that the user named must come to a result, so each is a case.
  const nameOf = (plan: Plan): string =>
    replacedBy(plan)?.name ??
    (plan === planned.plan || planned.isExploratory ? name : `${plan.workload} (with ${name})`);
  const outcome: CaseOutcome = {
    ...{ ...attempt, name: nameOf(planned.plan), expect, plan: attempt.run?.plan ?? planned.plan, seconds },
    ...(others && {
      others: others.map(other => ({
        ...other,
        name: nameOf(other.plan),
        expect: null,
        seconds,
        alongside: attempt.directory,
      })),
    }),
  };
  for (const own of everyOutcome(outcome)) options.onAttempt?.(own, replacedBy(own.plan));
  const open = everyOutcome(outcome).filter(({ retry }) => retry !== null);
  if (open.length === 0 || sameHistoryAs !== null || retries <= 0 || options.signal.aborted) return outcome;
  const rechecks = await Promise.all((options.dependents ?? []).map(other => judgeAgain(other, attempt)));
  const retried = open.filter(own => mayRetry(own, rechecks));
  const again = narrowedTo(planned, retried);
  if (!again) return outcome;
  options.onNotice?.(`retrying ${name} after an error: ${retried[0]?.verdict.reasons[0]}`);
  const narrowed = { ...each, planned: again, expect: retried.includes(outcome) ? expect : null };
  const next = await tryCase(narrowed, recorded, { ...options, retries: retries - 1 }, retried);
  if (next.directory !== null) for (const own of retried) remember(own, 'retried');
  return withRetries(outcome, { retried, next });
}

/** Only the consistency model may differ: everything else in the plan is how the history came to be. */
async function judgeAgain(
  { name, planned, expect, sameHistoryAs }: PlannedCase,
  { run, recheck }: Partial<Attempt> = {},
): Promise<Attempt> {
  try {
    const message = `${name}: there is no history to recheck, because ${sameHistoryAs} did not run`;
    if (!run || !recheck) throw new OrdealError(message, { code: 'NO_HISTORY', exit: exitCode.unknown });
    const { consistency } = planned.plan;
    const plan = { ...run.plan, ...(consistency === undefined ? {} : { consistency }) };
    const { decision, error, ...judged } = await recheck({ plan, policy: policyOf(planned, { expect }) });
    const file = join(run.directory.path, `verdict-${name.replace(/[^\w.-]/g, '_')}.json`);
    orElse(() => writeVerdict(file, judged), undefined);
    await noticeSignals();
    return { ...decision, run: { ...run, ...judged, plan }, directory: run.directory.path, error };
  } catch (error) {
    return { ...decideRun(failedStart(error as Error)), run: null, directory: null, error: error as Error };
  }
}
