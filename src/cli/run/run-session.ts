/**
 * What `ordeal run` does: from flags and a configuration to plans, from plans to runs, and from runs to an exit code.
 * Every plan is made before the first run begins, so a misspelt name in the last case costs nobody an hour.
 */
import { unknownName } from '../../base/by-name.ts';
import { type ExitCode, exitCode, OrdealError } from '../../base/errors.ts';
import { shownPath } from '../../base/shown-path.ts';
import { wrap } from '../../base/text.ts';
import { nanosPerMs, systemClock, wallTime } from '../../base/time.ts';
import { originsOf } from '../../config/plan/origins.ts';
import { freshSeed } from '../../config/plan/plan.ts';
import { planRun } from '../../config/plan/plan-run.ts';
import { hasOwnTests, loadOwnTests } from '../../config/own-tests.ts';
import { override, type RunRequest } from '../../config/request.ts';
import type { RunCase } from '../../config/run-cases.ts';
import { loadRunFile, type RunFile, type RunFileOptions } from '../../config/run-file.ts';
import { isRunFolder, loadRunFolder } from '../../config/run-folder.ts';
import { importRunFile } from '../../config/run-module.ts';
import { parseSettings } from '../../config/settings.ts';
import { gravest } from '../../gate/verdict.ts';
import type { PlannedRun } from '../../run/plan.ts';
import { callResult, refusedCall } from '../../session/call-result.ts';
import { type CaseOutcome, type CasesOptions, type PlannedCase, runCases } from '../../session/cases.ts';
import { runAndJudge } from '../../session/session.ts';
import { describeError } from '../failure.ts';
import { onInterrupt } from '../interrupt.ts';
import { textWidth } from '../screen.ts';
import { type Progress, progressFor } from './progress.ts';
import { chosenReporters, ownsOutput, reportCall } from './reporters.ts';
import { casesTable, originsTable, outcomeLine, planLine, runText, scheduleTable, successRates } from './run-text.ts';

/** Flags that choose something about the run. Most are named like the members of `RunRequest`. */
interface ChoiceFlags
  extends Omit<RunRequest, 'system' | 'described' | 'settings' | 'checkers' | 'faults' | 'thresholds' | 'places'> {
  readonly set?: readonly string[];
  readonly checker?: readonly string[];
  readonly fault?: readonly string[];
  readonly threshold?: readonly string[];
}

export interface RunFlags extends ChoiceFlags {
  readonly profile?: string;
  readonly case?: readonly string[];
  readonly runs?: number;
  readonly dryRun?: boolean;
  readonly explain?: boolean;
  readonly bail?: boolean;
  readonly out: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
  readonly reporter?: readonly string[];
  readonly retryErrors?: number;
}

/** `target`: what stands after `ordeal run`. Rejects with an `OrdealError` when nothing could be run. */
export async function runSession(
  target: string | undefined,
  flags: RunFlags,
  onOutcomes?: (outcomes: readonly CaseOutcome[]) => void,
): Promise<ExitCode> {
  const {
    profile,
    case: names = [],
    runs = 1,
    dryRun = false,
    explain = false,
    bail = false,
    out,
    quiet = false,
    json = false,
    reporter = [],
    retryErrors = 0,
    ...choices
  } = flags;
  const asked = chosenReporters(json ? ['json', ...reporter] : reporter);
  const startedAt = wallTime();
  const asking = { choices, profile, names, runs };
  const { request, cases, rounds } = await planSession(target, asking).catch((error: unknown) => {
    // A CI service shows only what a reporter has written.
    if (error instanceof OrdealError) reportCall(refusedCall(error, target ?? 'toy', startedAt), asked);
    throw error;
  });
  const notices = rounds.flat().flatMap(({ planned }) => planned.notices ?? []);
  for (const notice of new Set(notices)) process.stderr.write(`${notice}\n`);
  const stream = asked.some(ownsOutput) ? process.stderr : process.stdout;
  if (explain || dryRun) {
    const requests = cases?.map(each => each.request) ?? [request];
    for (const [round, planned] of rounds.entries()) {
      const shown = round === 0 && explain ? requests : [];
      stream.write(planned.map((each, index) => planText(each, { request: shown[index], dryRun })).join(''));
    }
  }
  if (dryRun) return exitCode.pass;
  let progress: Progress | null = null;
  using interrupt = onInterrupt(() =>
    progress?.onProgress('interrupted: undoing the faults, then judging what was recorded'),
  );
  const { signal } = interrupt;
  const run: CasesOptions['run'] = async (each, { onDirectory }) => {
    // The time in a history begins with its run.
    const clock = systemClock();
    if (!quiet) process.stderr.write(`${wrap(planLine(each.plan), textWidth()).join('\n  ')}\n`);
    progress = progressFor({ plan: each.plan, clock, stream: process.stderr, quiet });
    try {
      return await runAndJudge(each, { out, bail, clock, signal, onDirectory, ...progress });
    } finally {
      progress.close();
    }
  };
  const isSingle = cases === null && runs === 1;
  const clock = systemClock();
  const outcomes = await runCases(rounds, {
    clock,
    signal,
    run,
    retries: retryErrors,
    onOutcome: outcome => void stream.write(isSingle ? singleText(outcome) : caseText(outcome)),
  });
  onOutcomes?.(outcomes);
  if (!isSingle) stream.write(closingText(outcomes, { rounds, out, isInterrupted: signal.aborted }));
  const exit = signal.aborted ? exitCode.interrupted : gravest(outcomes.map(each => each.exit));
  reportCall(callResult(outcomes, { startedAt, seconds: Math.round(clock.now() / nanosPerMs) / 1000, exit }), asked);
  const [only] = outcomes;
  if (isSingle && only?.error) throw only.error;
  return exit;
}

function requestIn({ set, checker, fault, threshold, ...choices }: ChoiceFlags): RunRequest {
  return {
    ...choices,
    ...(set ? { settings: parseSettings(set) } : {}),
    ...(checker ? { checkers: checker } : {}),
    ...(fault ? { faults: fault } : {}),
    ...(threshold ? { thresholds: threshold } : {}),
  };
}

interface PlannedSession extends RunFile {
  readonly rounds: readonly (readonly PlannedCase[])[];
}

interface Asking extends Omit<Overrides, 'over'> {
  readonly choices: ChoiceFlags;
  readonly runs: number;
}

async function planSession(target: string | undefined, { choices, runs, ...asking }: Asking): Promise<PlannedSession> {
  const file = await readRequest(target, { over: requestIn(choices), ...asking });
  return { ...file, rounds: await planRounds(file.request, file.cases, runs) };
}

interface PlanTextOptions {
  /** What was asked for, to explain each choice. */
  readonly request: RunRequest | undefined;
  readonly dryRun: boolean;
}

function planText({ name, planned, sameHistoryAs }: PlannedCase, { request, dryRun }: PlanTextOptions): string {
  const parts = [
    ...(request ? [originsTable(originsOf(request, planned))] : []),
    ...(dryRun ? [planLine(planned.plan), sameHistoryAs === null ? scheduleTable(planned.plan) : ''] : []),
  ];
  const again = sameHistoryAs === null ? '' : ` (judges the history of ${sameHistoryAs} again)`;
  return parts.length === 0 ? '' : `${name}${again}\n${parts.filter(Boolean).join('\n')}\n\n`;
}

function singleText({ run }: CaseOutcome): string {
  return run ? runText(run) : '';
}

/** Of a case that did not come out as expected, the whole report. */
function caseText(outcome: CaseOutcome): string {
  const { error, run, asExpected, got } = outcome;
  const about = error ? `${describeError(error)}\n` : run && !asExpected && got !== 'interrupted' ? runText(run) : '';
  return `${about}${outcomeLine(outcome)}\n`;
}

interface Closing {
  readonly rounds: readonly (readonly PlannedCase[])[];
  readonly out: string;
  readonly isInterrupted: boolean;
}

function closingText(outcomes: readonly CaseOutcome[], { rounds, out, isInterrupted }: Closing): string {
  return [
    '',
    casesTable(outcomes),
    ...(rounds.length > 1 ? ['', successRates(outcomes)] : []),
    ...(isInterrupted ? [`interrupted: ${outcomes.length} of ${rounds.flat().length} cases were begun`] : []),
    `all runs on one page: npx ordeal report ${shownPath(out)}`,
    '',
  ].join('\n');
}

interface Overrides {
  readonly over: RunRequest;
  readonly profile: string | undefined;
  /** Names of the cases to run; empty for all. */
  readonly names: readonly string[];
}

/** What the configuration says, if there is one, overridden by the flags. */
async function readRequest(target: string | undefined, { over, profile, names }: Overrides): Promise<RunFile> {
  const file = target === undefined ? null : await configurationAt(target, { environment: process.env, profile });
  if (file === null) {
    const flag = profile !== undefined ? 'profile' : names.length > 0 ? 'case' : null;
    if (flag !== null) throw nothingToChoose(flag, `--${flag} chooses from a configuration, and none was given`);
    return { request: { ...over, ...(target === undefined ? {} : { system: target }) }, cases: null };
  }
  const { request, cases } = file;
  if (cases === null && names.length > 0) throw nothingToChoose('case', `${target} has no cases`);
  const changed = cases?.map(each => ({ ...each, request: override(each.request, over) })) ?? null;
  return { request: override(request, over), cases: changed && chosen(changed, names) };
}

/** Null when the target is the name of a system, or a module that exports one. */
async function configurationAt(target: string, options: RunFileOptions): Promise<RunFile | null> {
  if (isRunFolder(target)) return hasOwnTests(target) ? loadOwnTests(target) : loadRunFolder(target, options);
  if (/\.ya?ml$/i.test(target)) return loadRunFile(target, options);
  return /\.[cm]?[jt]s$/i.test(target) ? await importRunFile(target, options) : null;
}

function nothingToChoose(flag: 'case' | 'profile', message: string): OrdealError {
  return new OrdealError(message, {
    code: `NO_${flag.toUpperCase()}S`,
    hint: `leave out --${flag}, or give a configuration with ${flag}s:`,
  });
}

/**
 * In the order of the file. `t1` stands for all cases of this file in a folder. A case that judges the history of another one brings
 * that one along.
 */
function chosen(cases: readonly RunCase[], names: readonly string[]): readonly RunCase[] {
  if (names.length === 0) return cases;
  const isMeant = ({ name }: RunCase, asked: string): boolean => name === asked || name.startsWith(`${asked}/`);
  const unknown = names.find(asked => !cases.some(each => isMeant(each, asked)));
  if (unknown !== undefined)
    throw unknownName(
      { kind: 'case', name: unknown },
      cases.map(({ name }) => name),
    );
  const wanted = cases.filter(each => names.some(asked => isMeant(each, asked)));
  return cases.filter(each => wanted.includes(each) || wanted.some(({ sameHistoryAs }) => sameHistoryAs === each.name));
}

/** The cases of a round share a seed, so that they make the same choices; every round has another one. */
async function planRounds(
  request: RunRequest,
  cases: readonly RunCase[] | null,
  runs: number,
): Promise<readonly (readonly PlannedCase[])[]> {
  const shared = freshSeed();
  return await Promise.all(
    Array.from({ length: runs }, async (_, round) => {
      const planOf = (asked: RunRequest): Promise<PlannedRun> => {
        const seed = asked.seed ?? shared;
        return planRun(
          asked.plan === undefined ? { ...asked, seed: runs === 1 ? seed : `${seed}-${round + 1}` } : asked,
        );
      };
      if (cases !== null) {
        return await Promise.all(
          cases.map(async ({ request: asked, ...rest }) => ({ ...rest, planned: await planOf(asked) })),
        );
      }
      const planned = await planOf(request);
      const name = `${planned.plan.system.name} ${planned.plan.workload}`;
      return [{ name, planned, expect: null, sameHistoryAs: null }];
    }),
  );
}
