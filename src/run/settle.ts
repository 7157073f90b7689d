/**
 * After healing, the run waits until the system says that its nodes work together again.
 *
 * Final reads that agree do not replace that: where a node passes reads on to its leader, they agree although its own copy is out of order.
 */
import type { NodeName } from '../base/names.ts';
import { repeatUntil, sleep, withDeadline } from '../base/time.ts';
import { damagedIn, stoppedByDamage } from './damaged.ts';
import type { GraceMs } from './late-timers.ts';
import { deadlines } from './nemesis/heal.ts';
import type { Stage } from './stage.ts';

const settleMs = 300;
/** As long as for a node that does not answer, in units of the time to converge. */
const secondChance = 3;

/** Returns what is still missing when the time is up; null when nothing is, and after the abort. `absent` defaults to the damaged nodes that have exited. */
export async function settle(
  { open, clock, signal }: Stage,
  withinMs: number,
  absent?: readonly NodeName[],
): Promise<string | null> {
  const limit = { clock, signal, deadlineMs: deadlines.askMs, what: 'the system' };
  const missing = (): Promise<string | null> =>
    withDeadline(
      limit,
      async stop => (await open.settled?.(stop, absent ?? (await stoppedByDamage({ open, clock })))) ?? null,
    ).catch((error: Error) => error.message);
  return await sleep(clock, settleMs, signal)
    .then(() => repeatUntil({ clock, signal, withinMs, everyMs: settleMs }, missing, answer => answer === null))
    .catch(() => null);
}

/** For a system that had not settled before its final reads: a sentence if it does not after them either. */
export async function neverSettled(healed: Stage & { readonly graceMs: GraceMs }): Promise<readonly string[]> {
  const withinMs = healed.graceMs() + secondChance * healed.plan.convergenceDeadlineMs;
  const missing = await settle(healed, withinMs, damagedIn(healed));
  if (missing === null) return [];
  return [
    `the cluster did not recover after healing: ${missing}. See their logs; if they only need longer, raise --converge-within`,
  ];
}
