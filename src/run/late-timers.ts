/**
 * A fault can leave timers behind that fire late. A store may need one of them to free a lock, elect a leader or repair a replica,
 * so the deadlines after healing start only when they have fired.
 */
import { type Clock, nanosPerMs } from '../base/time.ts';
import { faultKind } from '../fault/kinds/catalogue.ts';
import type { PlannedRun } from './plan.ts';

/** Returns how long it still takes until the deadlines start. */
export type GraceMs = () => number;

/** A clock can be off by years. */
const longestMs = 120_000;

/** Call it when the faults have been healed. */
export function graceForLateTimers({ plan, faults }: Pick<PlannedRun, 'plan' | 'faults'>, clock: Clock): GraceMs {
  const delays = plan.schedule.map(({ kind, parameters }) => faultKind(kind, faults).delaysTimersMs?.(parameters) ?? 0);
  const delayMs = delays.reduce((most, delay) => Math.max(most, delay), 0);
  const dueAt = clock.now() + Math.min(longestMs, delayMs) * nanosPerMs;
  return () => Math.max(0, dueAt - clock.now()) / nanosPerMs;
}
