/**
 * What `ordeal run` does: from flags and a configuration to plans, from plans to runs, and from runs to an exit code.
 * Every case is planned before the first run begins, so a misspelt name in the last one costs nobody an hour.
 */
import { basename } from 'node:path';
import { present } from '../../base/assert.ts';
import { conflict, type ExitCode, exitCode, OrdealError } from '../../base/errors.ts';
import { explained } from '../../base/host-error.ts';
import { type JsonObject, withoutUndefined } from '../../base/json-object.ts';
import { nanosPerMs, signalAfter, systemClock, wallTime } from '../../base/time.ts';
import { originsOf } from '../../config/plan/origins.ts';
import type { RunRequest } from '../../config/request.ts';
import { decideJob } from '../../journal/decision.ts';
import { problemInWords } from '../../verdict/suite.ts';
import { shownDirectories } from '../../report/many-runs/rows.ts';
import { journalResult } from '../../report/call/from-journal.ts';
import type { ShardRecord } from '../../journal/obligations/shard-record.ts';
import { suiteLine } from '../../report/terminal/terminal.ts';
import { isOneRun } from '../../run/mix/mix-plan.ts';
import { requirePossible } from '../../run/run.ts';
import { journalOfRejection } from '../../orchestrator/ended-run.ts';
import type { CaseOutcome } from '../../orchestrator/case.ts';
import { onlyShard } from '../../orchestrator/episodes/draw.ts';
import { shardIdentity, type WrittenJob } from '../../orchestrator/episodes/shard-identity.ts';
import { beginShard } from '../../orchestrator/episodes/shard-record.ts';
import { appendObligations } from '../../orchestrator/journal/append.ts';
import { failureKeeper } from '../../orchestrator/keep-plan.ts';
import { onInterrupt } from '../interrupt.ts';
import { pointLatestAtWorst } from '../last-result.ts';
import { usesColour } from '../screen.ts';
import { withConfiguration } from './configured-flags.ts';
import { type EpisodeFlags, episodesOf } from './episodes.ts';
import { type JournalFlags, openJournal, saveRejection } from './open-journal.ts';
import { requestIn } from './options.ts';
import { type Asked, readRequest } from './read-request.ts';
import { regressionsOf } from './regressions.ts';
import { chosenReporters, ownsOutput, reportCall } from './reporters.ts';
import { roundsOf } from './cases.ts';
import { skipUnstarted } from './unstarted.ts';
import { originsTable, planLine, scheduleTable, warningsText } from './run-text.ts';
import type { ShownPlan, Work, WorkContext } from './work.ts';

/** Flags that choose something about the run. Most are named like the members of `RunRequest`. */
interface ChoiceFlags
  extends Omit<RunRequest, 'system' | 'described' | 'settings' | 'checkers' | 'faults' | 'thresholds' | 'places'> {
  readonly set?: readonly string[];
  readonly fault?: readonly string[];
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

export interface RunFlags extends WorkFlags, JournalFlags {
  readonly watch?: boolean;
  readonly explain?: boolean;
  readonly bail?: boolean;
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
  given: RunFlags,
  onOutcome?: (outcome: CaseOutcome) => void,
): Promise<ExitCode> {
  const reading = readAsked(target, given);
  const flags = await withConfiguration('run', given, reading);
  return await runWork(() => planWork(target, flags, reading), { ...flags, target, onOutcome });
}

interface SessionFlags extends RunFlags {
  readonly target: string | undefined;
  /** The flags with which an audit is resumed. */
  readonly resumable?: JsonObject;
  readonly onOutcome?: ((outcome: CaseOutcome) => void) | undefined;
}

/** What `run` and `audit` share: the journal, interruption, the time budget, shard records, regression plans and reporters. */
export async function runWork(prepare: () => Promise<PlannedWork>, flags: SessionFlags): Promise<ExitCode> {
  const { target, json, reporter = [], given, resumable, shard } = flags;
  const asked = await chosenReporters(json ? ['json', ...reporter] : reporter);
  const startedAt = wallTime();
  const prepared = await prepare().catch(async (thrown: unknown) => {
    const error = explained(thrown);
    if (!(error instanceof OrdealError)) throw error;
    const rejection = journalOfRejection(error, target ?? 'toy', startedAt);
    // A CI service shows only what a reporter has written.
    await reportCall(journalResult(rejection), asked, rejection);
    if (resumable && !flags.dryRun && !flags.resumed) saveRejection(rejection, flags.out);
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

  const identity = (shard ?? resumable) && identityOf(prepared, present(given));
  const header = { startedAt, command: given?.command ?? 'run', isSingle: isSingle && works.length === 1, seed };
  const job = {
    shard: shard ?? onlyShard,
    selection: identity?.selection,
    ...(resumable && { target, flags: resumable }),
  };
  const journal = await openJournal({ ...header, ...job }, flags);
  appendObligations(
    journal,
    works.flatMap(work => work.obligations),
  );
  const endShard = shard && beginShard(journal, { seed: present(seed), ...present(identity), ...shard });
  const context = await execute(works, { ...flags, journal, stream, endShard });

  const call = journalResult(journal);
  const { runs, problems = [], scope } = call;
  if (!header.isSingle) pointLatestAtWorst(journal, call.audits);
  for (const work of works) work.conclude?.(call, context);
  if (!isSingle) stream.write(warningsText(runs));
  await reportCall(call, [...asked, ...works.flatMap(work => work.reporters ?? [])], journal);
  const suite = decideJob([journal]);
  const remarks = [...problems.map(problemInWords), ...((!isSingle && scope) || [])];
  const usual = (remarks.length > 0 ? `\n${remarks.join('\n')}\n` : '') + suiteLine(suite, { colour: usesColour() });
  stream.write(works.at(-1)?.closingText?.(call, context) ?? usual);
  return suite.exit;
}

/** Runs each work within the budget, and ends the journal. */
async function execute(
  works: readonly Work[],
  flags: SessionFlags &
    Pick<WorkContext, 'journal' | 'stream'> & { readonly endShard: ReturnType<typeof beginShard> | undefined },
): Promise<WorkContext> {
  const { out, journal, stream, jobs, bail = false, quiet = false, verbose = false, retryErrors: retries = 0 } = flags;
  let show: (sentence: string) => void = () => undefined;
  using interrupt = onInterrupt(() => show('interrupted: undoing faults and checking the partial history'));
  const { signal } = interrupt;
  const clock = systemClock();
  const leftMs = (): number | undefined => (flags.for === undefined ? undefined : flags.for - journal.spentMs());
  const keepFailure = flags.regressions === undefined ? null : failureKeeper(flags.regressions);
  const untimed: WorkContext = {
    ...{ out, journal, bail, quiet, verbose, signal, stream, jobs, retries, leftMs },
    timeIsUp: signal,
    onShown: notice => {
      show = notice;
    },
    onOutcome(outcome) {
      flags.onOutcome?.(outcome);
      return keepFailure?.(outcome) ?? '';
    },
  };
  for (const work of works) await work.prepare?.(untimed);
  const budgetMs = leftMs();
  journal.startBudget();
  using time = signalAfter(clock, budgetMs && Math.max(0, budgetMs));
  const timeIsUp = (budgetMs ?? 1) <= 0 ? AbortSignal.abort() : AbortSignal.any([time.signal, signal]);
  for (const work of works) await work.run({ ...untimed, timeIsUp });
  if (!signal.aborted) {
    const withoutTurn = skipUnstarted(works, journal);
    flags.endShard?.({ withoutTurn, runs: shownDirectories(journal).map(path => basename(path)) });
  }
  journal.append({ type: 'end', interrupted: signal.aborted, seconds: Math.round(clock.now() / nanosPerMs) / 1000 });
  return untimed;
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

export async function readAsked(target: string | undefined, flags: WorkFlags): Promise<Asked> {
  const { profile, case: names = [], plan } = flags;
  const over = { ...requestIn(flags), ...withoutUndefined({ plan }) };
  return await readRequest(target, { over, profile, names });
}

export async function planWork(
  target: string | undefined,
  flags: WorkFlags,
  reading = readAsked(target, flags),
): Promise<PlannedWork> {
  const file = await reading;
  const { runs = 1, regressions, jobs, episodes, for: forMs, shard, learn } = flags;
  const hasEpisodes = episodes !== undefined || forMs !== undefined;
  const [needless] = [shard && 'shard', learn && 'learn', regressions === undefined && jobs && 'jobs'].filter(Boolean);
  if (!hasEpisodes && needless) {
    throw conflict(`--${needless} applies only to episodes`, 'add --episodes 200, or --for 1h');
  }
  const main = hasEpisodes ? await episodesOf(file, flags) : await roundsOf(file, runs);
  const { seed } = file.request;
  const first =
    regressions === undefined ? [] : [await regressionsOf(regressions, shard ?? onlyShard, file.quarantines)];
  return {
    works: [...first, main],
    isSingle:
      !hasEpisodes && file.cases === null && runs === 1 && main.plans.every(({ planned }) => isOneRun(planned.plan)),
    seed,
    configuration: file.written,
  };
}

function planText({ name, planned, sameHistoryAs, request }: ShownPlan, { explain, dryRun }: RunFlags): string {
  const parts = [
    ...(explain && request ? [originsTable(originsOf(request, planned))] : []),
    ...(dryRun ? [planLine(planned.plan), sameHistoryAs === null ? scheduleTable(planned.plan) : ''] : []),
  ];
  const again = sameHistoryAs === null ? '' : ` (rechecks the history of ${sameHistoryAs})`;
  return parts.length === 0 ? '' : `${name}${again}\n${parts.filter(Boolean).join('\n')}\n\n`;
}
