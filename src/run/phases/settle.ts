/**
 * Settle: waits until the system says that its nodes work together again.
 *
 * Final reads that agree do not replace that: where a node passes reads on to its leader, they agree although its own copy is out of order.
 */
import type { NodeName } from '../../base/names.ts';
import { repeatUntil, sleep, withDeadline } from '../../base/time.ts';
import { watchedForMs } from '../convergence-deadline.ts';
import { damagedIn, stoppedByDamage } from '../damaged.ts';
import type { GraceMs } from '../late-timers.ts';
import { deadlines } from '../nemesis/heal.ts';
import type { Stage } from '../stage.ts';
import type { Healed } from './heal.ts';
import type { StartedRun } from './phase.ts';

export interface Settled {
  /** Set if the run was aborted or could not be healed. It then has no final reads either. */
  readonly isSkipped: boolean;
  /** Why the cluster had not recovered by the deadline; null if it had. */
  readonly missing: string | null;
}

const settleMs = 300;
const afterCrashMs = 50;
/** As long as for a node that does not answer, in units of the time to converge. */
const secondChance = 3;

export async function settle(run: StartedRun, { isHealed, backoffMs }: Healed): Promise<Settled> {
  const isSkipped = run.signal.aborted || !isHealed;
  if (!isSkipped) {
    run.recorder.phase('settle', backoffMs);
    await idle(run);
  }
  // A run that skips the phase still takes the step, because the others of its mix wait for it.
  const missing = await run.mix.together(isSkipped ? null : run, settleOnce);
  return { isSkipped, missing };
}

async function idle({ plan, clock, signal, wrapUp = signal }: StartedRun): Promise<void> {
  if (plan.idleMs) await sleep(clock, plan.idleMs, AbortSignal.any([signal, wrapUp])).catch(() => undefined);
}

/** One run polls the cluster for all of a mix. If it is aborted meanwhile, the next takes over. */
async function settleOnce(runs: readonly (StartedRun | null)[]): Promise<string | null> {
  for (const run of runs) {
    if (run === null) continue;
    // Nodes that have all just started have no earlier agreement that they could still report.
    const missing = await (run.crashTrial?.state
      ? pollSettled(run, { withinMs: run.plan.convergenceDeadlineMs, everyMs: afterCrashMs })
      : awaitSettled(run, run.plan.convergenceDeadlineMs));
    if (!run.signal.aborted) return missing;
  }
  return null;
}

/** Returns what is still missing when the time is up; null when nothing is, and after the abort. `absent` defaults to the damaged nodes that have exited. */
export async function awaitSettled(
  stage: Stage,
  withinMs: number,
  absent?: readonly NodeName[],
): Promise<string | null> {
  return await sleep(stage.clock, settleMs, stage.signal).then(
    () => pollSettled(stage, { withinMs, everyMs: settleMs }, absent),
    () => null,
  );
}

async function pollSettled(
  { open, clock, signal }: Stage,
  times: Record<'withinMs' | 'everyMs', number>,
  absent?: readonly NodeName[],
): Promise<string | null> {
  const limit = { clock, signal, deadlineMs: deadlines.askMs, what: 'the system' };
  const missing = (): Promise<string | null> =>
    withDeadline(
      limit,
      async stop => (await open.settled?.(stop, absent ?? (await stoppedByDamage({ open, clock })))) ?? null,
    ).catch((error: Error) => error.message);
  return await repeatUntil({ clock, signal, ...times }, missing, answer => answer === null).catch(() => null);
}

/** For a system that had not settled before its final reads: a sentence if it does not after them either. */
export async function neverSettled(run: Stage, graceMs: GraceMs): Promise<readonly string[]> {
  const withinMs = graceMs() + Math.max(secondChance * run.plan.convergenceDeadlineMs, watchedForMs(run.plan));
  const missing = await awaitSettled(run, withinMs, damagedIn(run));
  if (missing === null) return [];
  return [
    `the cluster did not recover after healing: ${missing}. See their logs; if they only need longer, raise --converge-within`,
  ];
}
