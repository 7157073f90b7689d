/**
 * A fault can leave timers behind that fire late. A store may need one of them to free a lock, elect a leader or repair a replica,
 * so the deadlines after healing start only when they have fired. A clock fault earns this grace only for a store that claims
 * wall-clock expiry. In any other store, a late timer is a bug.
 */
import type { Claims } from '../base/claims.ts';
import { type Clock, nanosPerMs } from '../base/time.ts';
import { faultKind } from '../fault/kinds/catalogue.ts';
import type { PlannedRun } from './plan.ts';

/** Returns how long it still takes until the deadlines start. */
export type GraceMs = () => number;

/** A clock can be off by years. */
const longestMs = 120_000;

/** The claims of the plan, and what is known about a built-in store. */
export function clockClaims({ plan, system }: Pick<PlannedRun, 'plan' | 'system'>): Omit<Claims, 'except'> {
  return { ...(system.expiry && { expiry: system.expiry }), ...plan.claims };
}

/** The whole grace, which begins when the faults have been healed. */
export function lateTimersMs(run: Pick<PlannedRun, 'plan' | 'faults' | 'system'>): number {
  const followsWallClock = clockClaims(run).expiry === 'wall-clock';
  const delays = run.plan.schedule.map(({ kind, parameters, beginMs, endMs }) => {
    const { holds, delaysTimersMs } = faultKind(kind, run.faults);
    return holds !== 'clock' || followsWallClock ? (delaysTimersMs?.(parameters, endMs - beginMs) ?? 0) : 0;
  });
  const delayMs = delays.reduce((most, delay) => Math.max(most, delay), 0);
  return Math.min(longestMs, delayMs);
}

/** Call it when the faults have been healed. */
export function graceForLateTimers(run: Pick<PlannedRun, 'plan' | 'faults' | 'system'>, clock: Clock): GraceMs {
  const dueAt = clock.now() + lateTimersMs(run) * nanosPerMs;
  return () => Math.max(0, dueAt - clock.now()) / nanosPerMs;
}
