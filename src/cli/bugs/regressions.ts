/** Reads `--regressions FOLDER` for the replays. Unlike bug files, its plans excuse nothing, run first, and have their counts in their files. */
import { existsSync } from 'node:fs';
import { parse } from 'node:path';
import { OrdealError } from '../../base/errors.ts';
import { reasonOf } from '../../base/host-error.ts';
import { Random } from '../../base/random.ts';
import { shownPath } from '../../base/shown-path.ts';
import { countOf } from '../../base/text.ts';
import { planFilesIn } from '../../config/bugs/read-bug.ts';
import { loadPlan, portable } from '../../config/plan/load-plan.ts';
import { loadQuarantine } from '../../config/quarantine.ts';
import { olderName } from '../../journal/baseline.ts';
import { isCleanReplay, stateOf } from '../../journal/bugs.ts';
import type { Execution } from '../../journal/execution.ts';
import { factsOf } from '../../journal/journal.ts';
import type { Obligation } from '../../journal/obligations/obligation.ts';
import { entriesOfType, type Journal } from '../../journal/schema.ts';
import { owedPlan, replayInTurns } from '../../orchestrator/bugs/replay.ts';
import type { Shard } from '../../orchestrator/episodes/draw.ts';
import type { PooledCase } from '../../orchestrator/pool/pooled-case.ts';
import { fateInWords } from '../../report/audit/words.ts';
import { describeSystem, type KnownFailure, type PlannedRun } from '../../run/plan.ts';
import { writeJson } from '../../run/run-directory.ts';
import { bugOfRegression } from '../../verdict/bugs/older.ts';
import { cleanRunsNeeded, isFixed } from '../../verdict/fixed.ts';
import { isRoutine } from '../../verdict/verdict.ts';
import type { Asked } from '../run/read-request.ts';
import { caseText } from '../run/run-text.ts';
import type { Work, WorkContext } from '../run/work.ts';
import { shownPool } from '../shown-pool.ts';
import { regressionOn, storesOf } from './todays-store.ts';
import { isSameRun } from '../../orchestrator/mix/outcomes.ts';

interface Regression extends PooledCase {
  readonly file: string;
  readonly failure: KnownFailure;
}

/** However short the invocation is, this is enough for a shrunk plan to show a fix. */
const leastRepeatMs = 30_000;

interface Today extends Pick<Asked, 'quarantines' | 'everyRequest'> {
  /** The repetitions of all plans together should take about this long. */
  readonly mainMs: number;
}

/** A plan does not know its case, so all `quarantines` hold for it. Each entry says which system and nemeses it is for. */
export async function regressionsOf(
  folder: string,
  { index, count }: Shard,
  { quarantines, everyRequest, mainMs }: Today,
  resumed?: Journal,
): Promise<Work> {
  // A mistake in one must show before the runs, not after.
  for (const file of quarantines) loadQuarantine(file, null);
  const stores = await storesOf(everyRequest);
  const read = async (file: string): Promise<Regression> =>
    regressionOf(file, { ...(await regressionOn(stores, file)), quarantines });
  const all = (await Promise.all(planFilesIn(folder, 'regressions').map(read))).toSorted(
    (one, other) =>
      Number(isFixed(one.failure)) - Number(isFixed(other.failure)) ||
      one.planned.plan.timeLimitMs - other.planned.plan.timeLimitMs ||
      one.failure.foundOn.localeCompare(other.failure.foundOn),
  );
  if (!existsSync(folder))
    process.stderr.write(`the folder ${folder} does not exist yet; it will be created for the first regression plan\n`);
  // By its name alone, because another shard may have added a plan.
  const dealt = all.filter(({ name }) => Random.fromSeed(name).integer(1, count) === index);
  const own = resumed ? askedOf(resumed, dealt) : dealt;
  return {
    plans: own,
    obligations: own.map(each => obligationOf(each, Math.max(leastRepeatMs, mainMs) / own.length)),
    run: context => replayRegressions(own, context),
  };
}

function regressionOf(file: string, planned: PlannedRun): Regression {
  const { failure } = planned.plan;
  const name = `regression ${parse(file).name}`;
  if (failure)
    return { file, name, planned, failure, expect: null, sameHistoryAs: null, purpose: { role: 'regression' } };
  throw new OrdealError('this plan does not record a finding', {
    code: 'MALFORMED_PLAN',
    place: { file, key: 'failure' },
    hint: 'generate it with: ordeal minimise RUN --regressions FOLDER',
  });
}

/** It must run at least once, and as often as it takes to call it fixed, as far as its share of the time allows. */
function obligationOf({ name, failure, planned }: Regression, shareMs: number): Obligation {
  const fitting = Math.floor(shareMs / planned.plan.timeLimitMs);
  const runs = Math.max(1, Math.min(fitting, cleanRunsNeeded(failure) - failure.clean));
  return { kind: 'regression', name, subject: failure.signature, isNamed: true, runs };
}

/** Without the plans that the invocation has saved itself. The journals of format 3 do not say which those are. */
function askedOf(journal: Journal, regressions: readonly Regression[]): readonly Regression[] {
  const { obligations } = factsOf(journal);
  if (obligations.length === 0) return regressions;
  return regressions.filter(({ name }) => obligations.some(each => each.kind === 'regression' && each.name === name));
}

async function replayRegressions(regressions: readonly Regression[], context: WorkContext): Promise<void> {
  const { stream, noNewRuns, journal } = context;
  const plans = regressions
    .map(each => ({ ...owedPlan(each, { kind: 'regression', subject: each.failure.signature }, journal), each }))
    // A resumed audit has finished some of them.
    .filter(({ due }) => due(0) > 0);
  // The files have the counts of the runs before a resumption.
  const before = entriesOfType(journal, 'run').length;
  const runs = (): readonly Execution[] => entriesOfType(journal, 'run').slice(before);
  const told = new Set<string>();
  await using shown = shownPool({
    ...context,
    status: () => [`replaying ${countOf(plans.length, 'regression plan')}`],
  });
  context.onShown(shown.notice);
  await replayInTurns(plans, {
    pool: shown.pool,
    noNewRuns,
    onOutcome(outcome, replay) {
      const news = `${outcome.name} ${outcome.got}`;
      if (!isRoutine(outcome.got) && !told.has(news)) shown.write(caseText(outcome), stream);
      told.add(news);
      if (isSameRun(outcome.plan, replay.planned.plan)) shown.write(context.onOutcome(outcome), stream);
      // A job that is killed keeps its counts.
      for (const each of regressions) if (each === replay) saveCounts(each, runs(), shown.notice);
    },
  });
  if (!context.signal.aborted) for (const { each } of plans) shown.write(`${resultLine(each, runs())}\n`, stream);
}

/** Exported for tests, as is `resultLine`. */
export function saveCounts(
  { name, file, failure }: Regression,
  runs: readonly Execution[],
  onNotice: (sentence: string) => void,
): void {
  const bug = bugOfRegression(name, failure);
  const { state, seen, clean } = stateOf(bug, runs);
  if (state === 'still fixed' || state === 'not replayed') return;
  // Runs of a version without the bug say nothing about its rate.
  const passed = runs.filter(run => isCleanReplay(bug, run)).length + (state === 'returned' ? 0 : failure.clean);
  const counts = seen > 0 ? { failed: failure.failed + seen, runs: failure.runs + seen + passed, clean: 0 } : { clean };
  try {
    writeJson(file, portable({ ...loadPlan({ plan: file }), failure: { ...failure, ...counts } }));
  } catch (error) {
    onNotice(`the counts in ${file} could not be updated: ${reasonOf(error)}`);
  }
}

export function resultLine({ name, file, failure, planned }: Regression, runs: readonly Execution[]): string {
  const { state, title, reason, ...counts } = stateOf(bugOfRegression(name, failure), runs);
  const fate = state === 'returned' ? 'regressed' : fateInWords(olderName(state), counts);
  return `${shownPath(file)}: ${title} on ${describeSystem(planned.plan)}: ${fate}${reason ? `, because ${reason}` : ''}`;
}
