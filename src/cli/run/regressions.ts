/**
 * `ordeal run --regressions FOLDER`: the plans of earlier failures run first.
 */
import { existsSync } from 'node:fs';
import { present } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import { shownPath } from '../../base/shown-path.ts';
import { countOf } from '../../base/text.ts';
import { loadQuarantine } from '../../config/quarantine.ts';
import { signaturesOf } from '../../diagnosis/signature.ts';
import { decideJob } from '../../journal/decision.ts';
import { factsOf } from '../../journal/journal.ts';
import type { Journal } from '../../journal/schema.ts';
import { isConclusive, isRoutine } from '../../verdict/verdict.ts';
import type { CallRun } from '../../report/call/call.ts';
import { runsIn } from '../../report/call/from-journal.ts';
import { describeSystem, type KnownFailure } from '../../run/plan.ts';
import type { CaseOutcome } from '../../orchestrator/case.ts';
import type { Shard } from '../../orchestrator/episodes/draw.ts';
import { cleanRunsNeeded, isFixed } from '../../verdict/fixed.ts';
import { loadRegressions, obligationOf, type Regression, retry } from '../../orchestrator/regressions.ts';
import { shownPool } from '../shown-pool.ts';
import { caseText } from './run-text.ts';
import type { Work, WorkContext } from './work.ts';
import { regressionOn, storesOf } from '../bugs/todays-store.ts';
import type { Asked } from './read-request.ts';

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
  const all = await loadRegressions(folder, async file => ({ ...(await regressionOn(stores, file)), quarantines }));
  if (!existsSync(folder))
    process.stderr.write(`the folder ${folder} does not exist yet; it will be created for the first regression plan\n`);
  // By its name alone, because another shard may have added a plan.
  const dealt = all.filter(({ name }) => Random.fromSeed(name).integer(1, count) === index);
  const own = resumed ? askedOf(resumed, dealt) : dealt;
  return {
    plans: own.map(({ name, planned }) => ({ name, planned, expect: null, sameHistoryAs: null })),
    obligations: own.map(each => obligationOf(each, Math.max(leastRepeatMs, mainMs) / own.length)),
    async run(context) {
      // A resumed audit has finished some of them.
      const open = own.filter(each => runsLeft(each, context.journal) > 0);
      if (open.length > 0) await retryAll(open, context);
    },
  };
}

/** Without the plans that the invocation has saved itself. The journals of format 3 do not say which those are. */
function askedOf(journal: Journal, regressions: readonly Regression[]): readonly Regression[] {
  const { obligations } = factsOf(journal);
  if (obligations.length === 0) return regressions;
  return regressions.filter(({ name }) => obligations.some(each => each.kind === 'regression' && each.name === name));
}

/** None once it has failed, or has met an error that a further run would not undo. */
function runsLeft(regression: Regression, journal: Journal): number {
  const own = decideJob([journal]).obligations.find(
    ({ kind, name }) => kind === 'regression' && name === regression.name,
  );
  return own?.cause === 'no-time' ? (own.runs ?? 1) - (own.passed ?? 0) : 0;
}

async function retryAll(regressions: readonly Regression[], context: WorkContext): Promise<void> {
  const { stream, timeIsUp, journal } = context;
  const runs = (): readonly CallRun[] => runsIn(journal, 'regression');
  const told = new Set<string>();
  let done = 0;
  const status = () => [
    `${done} of ${countOf(regressions.length, 'regression plan')} done, in ${countOf(runs().length, 'run')}`,
  ];
  await using shown = shownPool({ ...context, status });
  context.onShown(shown.notice);
  const tried = async (regression: Regression, atMost: number): Promise<Regression> => {
    const onOutcome = (outcome: CaseOutcome): void => {
      const isNews = !isRoutine(outcome.got) && !told.has(`${outcome.name} ${outcome.got}`);
      shown.write((isNews ? caseText(outcome) : '') + context.onOutcome(outcome), stream);
      told.add(`${outcome.name} ${outcome.got}`);
    };
    const options = { pool: shown.pool, atMost, timeIsUp, onOutcome, onNotice: shown.notice };
    return { ...regression, failure: await retry(regression, options) };
  };
  // Each has one run before any has a second.
  const once = await Promise.all(regressions.map(regression => tried(regression, 1)));
  const finish = async (regression: Regression, at: number): Promise<void> => {
    const before = present(regressions[at]);
    let now = regression;
    // A run may test nothing by chance. The missing ones are repeated for as long as some pass.
    for (let due = Infinity; runsLeft(now, journal) < due; ) {
      due = runsLeft(now, journal);
      if (due > 0) now = await tried(now, due);
    }
    done++;
    const own = runs().filter(({ name }) => name === regression.name);
    if (own.length > 0) shown.write(`${stateInWords(before, now.failure, own)}\n`, stream);
    else if (!context.signal.aborted)
      shown.write(`✗ skipped, the --for budget ran out: ${shownPath(regression.file)}\n`, stream);
  };
  await Promise.all(once.map(finish));
}

/** `runs` are those of this call. Exported for tests. */
export function stateInWords(
  { file, planned, failure: before }: Regression,
  now: KnownFailure,
  runs: readonly Pick<CallRun, 'verdict' | 'reasons' | 'findings'>[],
): string {
  const what = `${now.title} on ${describeSystem(planned.plan)}`;
  const { verdict, reasons } = present(runs[0]);
  const isJudged = runs.some(run => isConclusive(run.verdict));
  const lack = isJudged ? '' : `; ${verdict}: ${reasons[0]}`;
  if (!isJudged && now.failed === before.failed) return `? not tested: ${what}${lack} (${shownPath(file)})`;
  const rate = `${now.failed} of ${countOf(now.runs, 'run')}`;
  const isKnown = runs.some(run =>
    run.findings.some(one => signaturesOf(one).includes(now.signature) && one.quarantinedUntil),
  );
  const found = isFixed(before) ? 'regressed' : 'still failing';
  const state =
    now.failed > before.failed
      ? `${isKnown ? `· ${found}, quarantined` : `✗ ${found}`}: ${what}, in ${rate} so far`
      : isFixed(now)
        ? `✓ ${isFixed(before) ? 'still fixed' : 'fixed'}: ${what}, after ${countOf(now.clean, 'clean run')}; previously found in ${rate}`
        : `? not seen: ${what}; ${now.clean} of the ${cleanRunsNeeded(now)} clean runs needed to count as fixed`;
  return `${state}${lack} (${shownPath(file)})`;
}
