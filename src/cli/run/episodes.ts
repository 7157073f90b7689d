/**
 * `ordeal run --episodes 200` and `--for 2h`: many short runs side by side. Only what is new is printed while they run.
 */
import { conflict } from '../../base/errors.ts';
import { enumerate } from '../../base/text.ts';
import { freshSeed } from '../../config/plan/plan.ts';
import type { RunFile } from '../../config/run-file.ts';
import { ownTestsWorkload } from '../../history/own-tests/test-command.ts';
import { expectsPass } from '../../outcome/policy.ts';
import { isRoutine } from '../../outcome/verdict.ts';
import type { CallRun } from '../../report/call/call.ts';
import { callRun, withoutTurn } from '../../session/call-result.ts';
import { type Drawing, drawEpisode, episodeNumbers, onlyShard, type Shard } from '../../session/episodes/draw.ts';
import { runEpisodes } from '../../session/episodes/episodes.ts';
import { shownPool } from '../shown-pool.ts';
import { closingText, openingLine, statusLines } from './episodes-text.ts';
import { caseText } from './run-text.ts';
import { casesOrOnlyRun, planCase, type ShownPlan, type Work, type WorkContext } from './work.ts';

export interface EpisodeFlags {
  readonly episodes?: number;
  /** In milliseconds. */
  readonly for?: number;
  readonly shard?: Shard;
  readonly learn?: boolean;
  readonly dryRun?: boolean;
}

/** Of a call that only the time ends. */
const shownInDryRun = 10;

export async function episodesOf(file: RunFile, flags: EpisodeFlags): Promise<Work> {
  const { episodes: count = Infinity, shard = onlyShard } = flags;
  const { seed = freshSeed() } = file.request;
  if (flags.shard && file.request.seed === undefined) {
    throw conflict('--shard requires --seed', 'give every shard the same seed: --seed "$CI_PIPELINE_ID"');
  }
  if (count < shard.count)
    throw conflict(`${count} episodes are too few for ${shard.count} shards`, 'increase --episodes');
  const plans = await plansOfCases(file, seed);
  const drawing = { cases: plans, seed, count, shard };
  const drawn = flags.dryRun ? episodeNumbers({ shard, count: flags.episodes ?? shownInDryRun * shard.count }) : null;
  return {
    plans: drawn ? await Promise.all(Array.from(drawn, number => drawEpisode(drawing, number))) : plans,
    async run(context) {
      const runs = await runShown(drawing, flags, context);
      // What one shard has no time for, another one may have run.
      const isComplete = context.signal.aborted || (shard.count > 1 && runs.length > 0);
      const missed = isComplete ? [] : plans.filter(({ name }) => runs.every(run => run.name !== name));
      return [...runs, ...missed.map(({ name, planned }) => withoutTurn(name, planned.plan, context.out))];
    },
  };
}

/** A whole run of each case that can have episodes. */
async function plansOfCases(file: RunFile, seed: string): Promise<readonly Required<ShownPlan>[]> {
  const all = casesOrOnlyRun(file);
  const taken = all.filter(({ expect, sameHistoryAs }) => expectsPass(expect) && sameHistoryAs === null);
  const others = enumerate(all.flatMap(each => (taken.includes(each) ? [] : [each.name])));
  const leftOut = `episodes require cases that run and are expected to pass, which excludes ${others}`;
  if (taken.length === 0) throw conflict(leftOut, 'use --runs 10 to measure how often a case has the expected verdict');
  const plans = await Promise.all(
    taken.map(async each => {
      const { name, planned } = await planCase({ ...each, request: { ...each.request, seed } });
      const notices = [...(planned.notices ?? []), ...(taken.length < all.length ? [leftOut] : [])];
      return { ...each, name, planned: { ...planned, notices } };
    }),
  );
  if (!plans.some(({ planned }) => planned.plan.workload === ownTestsWorkload)) return plans;
  throw conflict('test templates cannot be split into episodes', 'repeat them instead: --runs 10');
}

async function runShown(drawing: Drawing, flags: EpisodeFlags, context: WorkContext): Promise<readonly CallRun[]> {
  const { out, stream, quiet, timeIsUp } = context;
  const runs: CallRun[] = [];
  const told = new Set<string>();
  if (!quiet) process.stderr.write(`${openingLine(drawing, flags.for)}\n`);
  const status = (): readonly string[] => statusLines(runs, drawing, context.leftMs());
  const shown = shownPool({ ...context, status });
  context.onShown(shown.notice);
  try {
    await runEpisodes(drawing, {
      pool: shown.pool,
      timeIsUp,
      learn: flags.learn === true,
      onGivenUp: name => shown.notice(`${name} cannot be started; skipping its remaining episodes`),
      onOutcome(outcome) {
        const run = { ...callRun(outcome), group: outcome.name };
        const what = run.cause ? [run.system, run.cause] : [run.name, run.verdict];
        const isNews = !isRoutine(run.verdict) && !told.has(what.join());
        told.add(what.join());
        runs.push(run);
        shown.write((isNews ? caseText(outcome) : '') + context.onOutcome(outcome), stream);
      },
    });
  } finally {
    await shown[Symbol.asyncDispose]();
  }
  stream.write(closingText(runs, { drawing, out, elapsedMs: shown.elapsedMs(), repeated: shown.pool.repeated }));
  return runs;
}
