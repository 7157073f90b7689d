/**
 * Which episodes a call has. The seed and the number of an episode decide everything about it, so shards need not talk to each other.
 * With a search that learns, its faults also depend on what earlier episodes have shown.
 *
 * An episode is a short part of an ordinary run: one to three faults that follow each other in its schedule, with a moment before and after
 * them. So it has the faults of the configuration, as long as they are meant to last.
 */
import { present } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import { planRun } from '../../config/plan/plan-run.ts';
import type { RunCase } from '../../config/run-cases.ts';
import { lengthOf } from '../../fault/fault.ts';
import { faultKind } from '../../fault/kinds/catalogue.ts';
import { type Timetable, timetableOf } from '../../fault/part-of-schedule.ts';
import type { PlannedRun } from '../../run/plan.ts';
import type { PooledCase } from '../pool/pool.ts';
import { recordedBehaviour } from '../audit/recorded-behaviour.ts';
import { ScheduleSearch } from './learning/schedule-search.ts';
import { spacingMs } from './learning/spacing.ts';
import { mostFaults } from './learning/variation.ts';

/** `index` is from 1 to `count`. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Of a call that is not divided. */
export const onlyShard: Shard = { index: 1, count: 1 };

export interface Drawing {
  readonly cases: readonly Pick<RunCase, 'name' | 'request'>[];
  readonly seed: string;
  /** How many episodes all shards have together; `Infinity` when only the time ends them. */
  readonly count: number;
  readonly shard: Shard;
}

const withoutFaultsMs = 3_000;

export function* episodeNumbers({ count, shard }: Pick<Drawing, 'count' | 'shard'>): Generator<number> {
  for (let number = shard.index; number <= count; number += shard.count) yield number;
}

/** Cases are dealt like cards, shuffled for each round, so that all have their turn equally often. */
export function caseOf({ cases, seed }: Pick<Drawing, 'cases' | 'seed'>, number: number): Drawing['cases'][number] {
  const round = Random.fromSeed(seed).fork('cases', Math.floor((number - 1) / cases.length));
  return present(round.shuffle(cases)[(number - 1) % cases.length]);
}

/** A search for the episodes of one case, which has learnt nothing yet. */
export async function searchFor({ request }: Drawing['cases'][number], seed: string): Promise<ScheduleSearch> {
  const { plan } = await planRun({ ...request, seed, timeLimit: `${spacingMs}ms` });
  return new ScheduleSearch(plan.schedule);
}

/** Rejects with an `OrdealError` for a choice that is not possible. */
export async function drawEpisode(
  drawing: Pick<Drawing, 'cases' | 'seed'>,
  number: number,
  search?: ScheduleSearch,
): Promise<PooledCase> {
  const { name, request } = caseOf(drawing, number);
  const seed = `${drawing.seed}-${number}`;
  const whole = await planRun({ ...request, seed });
  // A restore means nothing without its backup.
  const isIndivisible = whole.plan.schedule.some(({ kind }) => faultKind(kind, whole.faults).judgedBy !== undefined);
  const episode = (guide?: ScheduleSearch): PlannedRun => {
    const part = isIndivisible ? {} : partOf(whole.plan, Random.fromSeed(seed).fork('episode'), guide);
    return { ...whole, plan: { ...whole.plan, ...part, episode: number } };
  };
  const blind = { name, planned: episode(), expect: null, sameHistoryAs: null };
  if (!search || isIndivisible) return blind;
  return {
    ...blind,
    decide: () => episode(search),
    onRecorded: (directory, { schedule, nodes }) =>
      search.learn(schedule, recordedBehaviour(directory, nodes).features),
  };
}

/** Without a search, or when that has nothing to suggest, the faults are some that follow each other in the whole. */
export function partOf({ schedule, timeLimitMs }: Timetable, random: Random, search?: ScheduleSearch): Timetable {
  if (schedule.length === 0) return { schedule, timeLimitMs: Math.min(timeLimitMs, withoutFaultsMs) };
  const count = random.integer(1, Math.min(mostFaults, schedule.length));
  const first = random.integer(0, schedule.length - count);
  const faults = search?.next(schedule, random.fork('search')) ?? schedule.slice(first, first + count);
  // Faults last as long as the system needs to react, so slow systems get more time around them, too.
  const marginMs = Math.round(Math.min(5_000, Math.max(500, ...faults.map(fault => lengthOf(fault) / 4))));
  return timetableOf(faults, { leadMs: marginMs, tailMs: marginMs });
}
