/**
 * A schedule that is like another one: with one more fault, with one replaced or moved, or with the end of another schedule.
 *
 * A variation asks no more of a system than its nemesis does: it has only faults that the nemesis has drawn, and no more of them at
 * once. Where they come one at a time, the rest after each is no shorter than in the nemesis.
 */
import { present } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import type { ScheduledFault } from '../../../fault/fault.ts';

type Schedule = readonly ScheduledFault[];

export const mostFaults = 3;

export interface Sources {
  readonly schedule: Schedule;
  /** To be combined with it. */
  readonly other: Schedule;
  /** A schedule as the nemesis draws it. New faults come from it, and it shows how close they may be. */
  readonly whole: Schedule;
}

const mostTries = 20;

/** Null when none was found that the nemesis allows. */
export function variationOf({ schedule, other, whole }: Sources, random: Random): Schedule | null {
  if (whole.length === 0) return null;
  const atOnce = mostAtOnce(whole);
  const rests = restsIn(whole);
  const restMs = rests.size === 0 ? 0 : (atOnce > 1 ? Math.min : Math.max)(...rests.values());
  const hasRests = (varied: Schedule): boolean =>
    [...restsIn(varied)].every(([kind, ms]) => ms >= (rests.get(kind) ?? restMs));
  const fresh = (): ScheduledFault => random.pick(whole);
  const isFull = schedule.length >= mostFaults;
  for (let tries = 0; tries < mostTries; tries++) {
    const at = random.integer(0, schedule.length - 1);
    const kept = isFull ? schedule.toSpliced(at, 1) : schedule;
    const added = random.pick([fresh(), random.pick(other), isFull ? present(schedule[at]) : fresh()]);
    const varied = [...kept, placed(added, kept, { restMs, random })];
    if (mostAtOnce(varied) <= atOnce && (atOnce > 1 || hasRests(varied))) return varied.toSorted(byBegin);
  }
  return null;
}

const byBegin = (left: ScheduledFault, right: ScheduledFault): number => left.beginMs - right.beginMs;

/** Before, among or after the others. */
function placed(fault: ScheduledFault, others: Schedule, options: { restMs: number; random: Random }): ScheduledFault {
  const lengthMs = fault.endMs - fault.beginMs;
  const reachMs = options.restMs + Math.round(lengthMs / 2);
  const earliestMs = Math.min(...others.map(({ beginMs }) => beginMs)) - lengthMs - reachMs;
  const beginMs = options.random.integer(earliestMs, Math.max(...others.map(({ endMs }) => endMs)) + reachMs);
  return { ...fault, beginMs, endMs: beginMs + lengthMs };
}

function mostAtOnce(schedule: Schedule): number {
  const activeAt = (ms: number): number => schedule.filter(({ beginMs, endMs }) => beginMs <= ms && ms < endMs).length;
  return Math.max(...schedule.map(({ beginMs }) => activeAt(beginMs)));
}

/** By kind of fault, the shortest time from the end of one to the begin of any other. */
function restsIn(schedule: Schedule): ReadonlyMap<string, number> {
  const rests = new Map<string, number>();
  for (const { kind, endMs } of schedule) {
    for (const { beginMs } of schedule) {
      if (beginMs >= endMs) rests.set(kind, Math.min(rests.get(kind) ?? Infinity, beginMs - endMs));
    }
  }
  return rests;
}
