/**
 * A schedule that is like another one: with one more fault, or with one replaced or moved. The new fault is fresh from the nemesis, or
 * comes from a second schedule.
 */
import { present } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import type { ScheduledFault } from '../../../fault/fault.ts';
import type { Schedule, Spacing } from './spacing.ts';

export const mostFaults = 3;

export interface Sources {
  readonly schedule: Schedule;
  /** To be combined with it. */
  readonly other: Schedule;
  /** Faults that the nemesis has just drawn. */
  readonly fresh: Schedule;
}

interface Options {
  readonly spacing: Spacing;
  readonly random: Random;
}

const mostTries = 50;

/** Null when none was found that the nemesis allows. */
export function variationOf({ schedule, other, fresh }: Sources, options: Options): Schedule | null {
  const { spacing, random } = options;
  const isFull = schedule.length >= mostFaults;
  for (let tries = 0; tries < mostTries; tries++) {
    const at = random.integer(0, schedule.length - 1);
    const kept = isFull ? schedule.toSpliced(at, 1) : schedule;
    const added = random.pick([
      random.pick(fresh),
      random.pick(other),
      isFull ? present(schedule[at]) : random.pick(fresh),
    ]);
    const varied = [...kept, placed(added, kept, options)].toSorted((left, right) => left.beginMs - right.beginMs);
    if (spacing.allows(varied)) return varied;
  }
  return null;
}

/** Before, among or after the others. */
function placed(fault: ScheduledFault, others: Schedule, { spacing, random }: Options): ScheduledFault {
  const lengthMs = fault.endMs - fault.beginMs;
  const beforeMs = Math.min(...others.map(other => other.beginMs - spacing.restMs(fault, other))) - lengthMs;
  const afterMs = Math.max(...others.map(other => other.endMs + spacing.restMs(other, fault)));
  const beyondMs = Math.round(lengthMs / 2);
  const beginMs = random.integer(beforeMs - beyondMs, afterMs + beyondMs);
  return { ...fault, beginMs, endMs: beginMs + lengthMs };
}
