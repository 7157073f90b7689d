/**
 * Some faults of a schedule as a schedule of their own: for an episode, and for a plan that is made smaller.
 */
import type { ScheduledFault } from './fault.ts';

export interface Timetable {
  readonly schedule: readonly ScheduledFault[];
  readonly timeLimitMs: number;
}

export interface Margins {
  /** Before the first fault, so that there is something to lose. */
  readonly leadMs: number;
  /** After the last one, so that clients see what it has done. */
  readonly tailMs: number;
}

/** The faults keep their distances. There must be at least one. */
export function timetableOf(faults: readonly ScheduledFault[], { leadMs, tailMs }: Margins): Timetable {
  const earlierMs = Math.min(...faults.map(({ beginMs }) => beginMs)) - leadMs;
  const schedule = faults.map((fault, index) => ({
    ...fault,
    id: index + 1,
    beginMs: fault.beginMs - earlierMs,
    endMs: fault.endMs - earlierMs,
  }));
  return { schedule, timeLimitMs: Math.max(...schedule.map(({ endMs }) => endMs)) + tailMs };
}
