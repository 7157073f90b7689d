/**
 * What `ordeal run` does: from flags and a configuration to plans, from plans to runs, and from runs to an exit code.
 * Every case is planned before the first run begins, so a misspelt name in the last one costs nobody an hour.
 */
import { basename } from 'node:path';
import { present } from '../../base/assert.ts';
import { conflict, type ExitCode, exitCode, OrdealError } from '../../base/errors.ts';
import { explained } from '../../base/host-error.ts';
import { withoutUndefined } from '../../base/json-object.ts';
import { nanosPerMs, signalAfter, systemClock, wallTime } from '../../base/time.ts';
import { originsOf } from '../../config/plan/origins.ts';
import type { RunRequest } from '../../config/request.ts';
import { parseSettings } from '../../config/settings.ts';
import { decideSuite } from '../../outcome/suite.ts';
import type { CallRun } from '../../report/call/call.ts';
import type { ShardRecord } from '../../report/many-runs/shards.ts';
import { suiteLine } from '../../report/terminal/terminal.ts';
import { requirePossible } from '../../run/run.ts';
import { callResult, refusedCall } from '../../session/call-result.ts';
import type { CaseOutcome } from '../../session/cases.ts';
import { onlyShard } from '../../session/episodes/draw.ts';
import { shardIdentity, type WrittenJob } from '../../session/episodes/shard-identity.ts';
import { beginShard } from '../../session/episodes/shard-record.ts';
import { keepAndTell } from '../../session/regressions.ts';
import { onInterrupt } from '../interrupt.ts';
import { usesColour } from '../screen.ts';
import { type EpisodeFlags, episodesOf } from './episodes.ts';
import { readRequest } from './read-request.ts';
import { regressionsOf } from './regressions.ts';
import { chosenReporters, ownsOutput, reportCall } from './reporters.ts';
import { roundsOf } from './rounds.ts';
import { originsTable, planLine, scheduleTable, warningsText } from './run-text.ts';
import type { ShownPlan, Work, WorkContext } from './work.ts';

/** Flags that choose something about the run. Most are named like the members of `RunRequest`. */
interface ChoiceFlags
  extends Omit<RunRequest, 'system' | 'described' | 'settings' | 'checkers' | 'faults' | 'thresholds' | 'places'> {
  readonly set?: readonly string[];
  readonly checker?: readonly string[];
  readonly threshold?: readonly string[];
}

/** Flags that choose which runs there are. */
interface WorkFlags extends ChoiceFlags, EpisodeFlags {
  readonly profile?: string;
  readonly case?: readonly string[];
  readonly runs?: number;
  readonly regressions?: string;
  readonly jobs?: number;
}

export type CommandLine = Omit<WrittenJob, 'configuration'>;

export interface RunFlags extends WorkFlags {
  readonly explain?: boolean;
  readonly bail?: boolean;
  readonly out: string;
  readonly quiet?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly reporter?: readonly string[];
  readonly retryErrors?: number;
  /** The command line as the user gave it. Required with `shard`. */
  readonly given?: CommandLine;
}

/** `target`: what stands after `ordeal run`. Rejects with an `OrdealError` when nothing could be run. */
export async function runSession(
  target: string | undefined,
  flags: RunFlags,
  onOutcome?: (outcome: CaseOutcome) => void,
): Promise<ExitCode> {
  const {
    explain: _explain,
    bail: _bail,
    out: _out,
    quiet: _quiet,
    verbose: _verbose,
    json: _json,
    reporter: _reporter,
    retryErrors: _retries,
    given: _given,
    ...others
  } = flags;
  return await runWork(() => planWork(target, others), { ...flags, target, onOutcome });
}

interface SessionFlags extends RunFlags {
  readonly target: string | undefined;
  readonly onOutcome?: ((outcome: CaseOutcome) => void) | undefined;
}

/** What `run` and `audit` share: interruption, the time budget, shard records, regression plans and reporters. */
export async function runWork(prepare: () => Promise<PlannedWork>, flags: SessionFlags): Promise<ExitCode> {
  const {
    target,
    onOutcome,
    bail = false,
    out,
    quiet = false,
    verbose = false,
    json,
    reporter = [],
    retryErrors = 0,
  } = flags;
  const asked = chosenReporters(json ? ['json', ...reporter] : reporter);
  const startedAt = wallTime();
  const prepared = await prepare().catch((thrown: unknown) => {
    const error = explained(thrown);
    // A CI service shows only what a reporter has written.
    if (error instanceof OrdealError) reportCall(refusedCall(error, target ?? 'toy', startedAt), asked);
    throw error;
  });
  const { works, isSingle, seed } = prepared;
  const plans = works.flatMap(work => work.plans);
  for (const notice of new Set(plans.flatMap(({ planned }) => planned.notices ?? [])))
    process.stderr.write(`${notice}\n`);
  const stream = asked.some(ownsOutput) ? process.stderr : process.stdout;
  for (const plan of plans) {
    stream.write(planText(plan, flags));
    if (flags.dryRun) requirePossible(plan.planned);
  }
  if (flags.dryRun) return exitCode.pass;

  let show: (sentence: string) => void = () => undefined;
  using interrupt = onInterrupt(() => show('interrupted: undoing faults and checking the partial history'));
  const { signal } = interrupt;
  const clock = systemClock();
  const untimed: WorkContext = {
    ...{ out, bail, quiet, verbose, signal, stream, jobs: flags.jobs, retries: retryErrors },
    timeIsUp: signal,
    leftMs: () => flags.for,
    onShown: notice => {
      show = notice;
    },
    onOutcome(outcome) {
      onOutcome?.(outcome);
      return flags.regressions === undefined ? '' : keepAndTell(flags.regressions, outcome);
    },
  };
  const endShard =
    flags.shard &&
    beginShard(out, { seed: present(seed), ...identityOf(prepared, present(flags.given)), ...flags.shard });
  for (const work of works) await work.prepare?.(untimed);
  const budget = systemClock();
  using time = signalAfter(budget, flags.for);
  const leftMs = (): number | undefined =>
    flags.for === undefined ? undefined : flags.for - budget.now() / nanosPerMs;
  const context = { ...untimed, timeIsUp: AbortSignal.any([time.signal, signal]), leftMs };
  let runs: readonly CallRun[] = [];
  for (const work of works) runs = [...runs, ...(await work.run(context))];
  if (!isSingle) stream.write(warningsText(runs));
  const missed = plans.map(({ name }) => name).filter(name => runs.every(run => run.name !== name));
  // A run without a directory is in no report, so its shard must not look complete.
  if (!signal.aborted && runs.every(({ directory }) => directory !== null))
    endShard?.({ withoutTurn: missed, runs: runs.map(({ directory }) => basename(present(directory))) });
  const ending = { interrupted: signal.aborted };
  const audits = works.at(-1)?.audits?.();
  const seconds = Math.round(clock.now() / nanosPerMs) / 1000;
  const call = callResult(runs, { startedAt, seconds, ...ending, ...(audits && { audits }) });
  reportCall(call, [...asked, ...works.flatMap(work => work.reporters ?? [])]);
  if (!isSingle && call.scope) stream.write(`\n${call.scope.join('\n')}\n`);
  const suite = decideSuite(runs, ending);
  stream.write(suiteLine(suite, { colour: usesColour() }));
  return suite.exit;
}

export function identityOf(
  { works, configuration }: PlannedWork,
  given: CommandLine,
): Pick<ShardRecord, 'cases' | 'selection' | 'variant'> {
  // Regression plans come first, and differ between shards.
  const { plans } = present(works.at(-1));
  const identity = shardIdentity(
    { ...given, configuration },
    plans.map(({ planned }) => planned.plan),
  );
  return { cases: [...new Set(plans.map(({ name }) => name))].toSorted(), ...identity };
}

export interface PlannedWork extends Pick<WrittenJob, 'configuration'> {
  readonly works: readonly Work[];
  /** Whether the call is one run. */
  readonly isSingle: boolean;
  /** Shards always have one. */
  readonly seed: string | undefined;
}

export async function planWork(target: string | undefined, flags: WorkFlags): Promise<PlannedWork> {
  const { profile, case: names = [], runs = 1, regressions, jobs, ...others } = flags;
  const { dryRun: _, episodes, for: forMs, shard, learn, ...choices } = others;
  const hasEpisodes = episodes !== undefined || forMs !== undefined;
  const [needless] = [shard && 'shard', learn && 'learn', regressions === undefined && jobs && 'jobs'].filter(Boolean);
  if (!hasEpisodes && needless) {
    throw conflict(`--${needless} applies only to episodes`, 'add --episodes 200, or --for 1h');
  }
  const file = await readRequest(target, { over: requestIn(choices), profile, names });
  const main = hasEpisodes ? await episodesOf(file, flags) : await roundsOf(file, runs);
  const { seed } = file.request;
  const first =
    regressions === undefined ? [] : [await regressionsOf(regressions, shard ?? onlyShard, file.quarantines)];
  return {
    works: [...first, main],
    isSingle: !hasEpisodes && file.cases === null && runs === 1,
    seed,
    configuration: file.written,
  };
}

export function requestIn({ set, checker, threshold, ...choices }: ChoiceFlags): RunRequest {
  const lists = { settings: set && parseSettings(set), checkers: checker, thresholds: threshold };
  return { ...choices, ...withoutUndefined(lists) };
}

function planText({ name, planned, sameHistoryAs, request }: ShownPlan, { explain, dryRun }: RunFlags): string {
  const parts = [
    ...(explain && request ? [originsTable(originsOf(request, planned))] : []),
    ...(dryRun ? [planLine(planned.plan), sameHistoryAs === null ? scheduleTable(planned.plan) : ''] : []),
  ];
  const again = sameHistoryAs === null ? '' : ` (rechecks the history of ${sameHistoryAs})`;
  return parts.length === 0 ? '' : `${name}${again}\n${parts.filter(Boolean).join('\n')}\n\n`;
}
