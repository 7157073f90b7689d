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
import { factsOf } from '../../journal/journal.ts';
import type { Obligation } from '../../journal/obligations/obligation.ts';
import type { Journal } from '../../journal/schema.ts';
import { owedPlan, replayInTurns } from '../../orchestrator/bugs/replay.ts';
import type { CaseOutcome } from '../../orchestrator/case.ts';
import type { Shard } from '../../orchestrator/episodes/draw.ts';
import type { PooledCase } from '../../orchestrator/pool/pooled-case.ts';
import { describeSystem, type KnownFailure, type PlannedRun } from '../../run/plan.ts';
import { writeJson } from '../../run/run-directory.ts';
import { cleanRunsNeeded, isFixed } from '../../verdict/fixed.ts';
import { shows } from '../../verdict/run.ts';
import { showsNoOtherBug } from '../../verdict/run.ts';
import { isConclusive, isRoutine } from '../../verdict/verdict.ts';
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
  const { stream, timeIsUp, journal } = context;
  const plans = regressions
    .map(each => ({ ...owedPlan(each, { kind: 'regression', subject: each.failure.signature }, journal), each }))
    // A resumed audit has finished some of them.
    .filter(({ due }) => due(0) > 0);
  const outcomes = new Map<PooledCase, CaseOutcome[]>(regressions.map(each => [each, []]));
  await using shown = shownPool({
    ...context,
    status: () => [`replaying ${countOf(plans.length, 'regression plan')}`],
  });
  context.onShown(shown.notice);
  const onOutcome = (outcome: CaseOutcome, replay: PooledCase): void => {
    const isNews = !isRoutine(outcome.got) && !outcomes.get(replay)?.some(({ got }) => got === outcome.got);
    const isOwn = isSameRun(outcome.plan, replay.planned.plan);
    shown.write((isNews ? caseText(outcome) : '') + (isOwn ? context.onOutcome(outcome) : ''), stream);
    const [regression, own] = [regressions.find(each => each === replay), outcomes.get(replay)];
    if (!regression || !own || !isOwn || outcome.end === 'interrupted') return;
    own.push(outcome);
    // A job that is killed keeps its counts.
    conclude(regression, own, shown.notice);
  };
  await replayInTurns(plans, { pool: shown.pool, timeIsUp, onOutcome });
  for (const { each } of plans) {
    const own = outcomes.get(each) ?? [];
    if (own.length > 0 || !context.signal.aborted) shown.write(`${conclude(each, own, shown.notice)}\n`, stream);
  }
}

/** Adds the runs to the counts in the file, and says what they show. Exported for tests. */
export function conclude(
  { file, planned, failure: before }: Regression,
  runs: readonly CaseOutcome[],
  onNotice: (sentence: string) => void,
): string {
  const [first] = runs;
  if (!first) return `✗ skipped, the --for budget ran out: ${shownPath(file)}`;
  const failed = runs.filter(run => shows(run, before.signature));
  const passed = runs.filter(run => showsNoOtherBug(run) && !failed.includes(run)).length;
  const wasFixed = isFixed(before);
  // Runs of a version without the bug say nothing about its rate.
  const total = before.runs + failed.length + passed + (wasFixed ? 0 : before.clean);
  const now =
    failed.length > 0
      ? { ...before, failed: before.failed + failed.length, runs: total, clean: 0 }
      : { ...before, clean: before.clean + (wasFixed ? 0 : passed) };
  try {
    if (failed.length > 0 || now.clean > before.clean)
      writeJson(file, portable({ ...loadPlan({ plan: file }), failure: now }));
  } catch (error) {
    onNotice(`the counts in ${file} could not be updated: ${reasonOf(error)}`);
  }
  const what = `${now.title} on ${describeSystem(planned.plan)}`;
  const rate = `${now.failed} of ${countOf(now.runs, 'run')}`;
  const lack = runs.some(({ got }) => isConclusive(got)) ? '' : `; ${first.got}: ${first.verdict.reasons[0]}`;
  const end = `${lack} (${shownPath(file)})`;
  const found = wasFixed ? 'regressed' : 'still failing';
  const isNew = failed.some(run => shows({ ...run, waived: [] }, now.signature));
  if (failed.length > 0) return `${isNew ? `✗ ${found}` : `· ${found}, quarantined`}: ${what}, in ${rate} so far${end}`;
  if (lack) return `? not tested: ${what}${end}`;
  return isFixed(now)
    ? `✓ ${wasFixed ? 'still fixed' : 'fixed'}: ${what}, after ${countOf(now.clean, 'clean run')}; previously found in ${rate}${end}`
    : `? not seen: ${what}; ${now.clean} of the ${cleanRunsNeeded(now)} clean runs needed to count as fixed${end}`;
}
