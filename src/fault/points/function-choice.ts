/**
 * Chooses the function for a hold, by watching what a node calls just before it.
 *
 * A function that is called all the time meets most interleavings by itself. So the choice prefers those whose first call comes late,
 * and in recovery or maintenance those that normal operation did not call.
 */
import { present } from '../../base/assert.ts';
import type { Nanos, NodeName } from '../../base/names.ts';
import type { Random } from '../../base/random.ts';
import { nanosPerMs, sleep, withDeadline } from '../../base/time.ts';
import type { FunctionControl } from '../../runtime/functions.ts';
import type { Phase } from '../../runtime/points.ts';
import type { FaultContext } from '../fault.ts';
import { goThrough } from './phases.ts';

interface Choosing extends Phase {
  readonly node: NodeName;
  /** Selects among the names. */
  readonly allows: (name: string) => boolean;
  readonly signal: AbortSignal;
}

interface Routine {
  readonly node: NodeName;
  readonly at: Nanos;
  readonly names: readonly string[];
}

const watchMs = 300;
/** Watching slows the node down, so faults in quick succession use what the first of them saw. */
const freshMs = 4_000;
const lastSeen = new WeakMap<FunctionControl, Routine>();
const taskMs = 20_000;
/** Go's generated message code and package initialisers share no state with other threads. */
const dull = /^[^(]*pb\.|\.init(\.|$)/;

/** Rejects if the node has no function that is allowed. */
export async function chooseFunction(context: FaultContext, choosing: Choosing): Promise<string> {
  const { node, allows } = choosing;
  const functions = present(context.cluster.functions);
  const random = context.random.fork('function');
  const routine = await routineOf(context, choosing);
  const allowed = [...new Set((await functions.names(node)).filter(allows))];
  if (allowed.length === 0) throw new Error('no function of its program has such a name');
  const ofPhase = await (choosing.phase === 'recovery'
    ? functions.calledAtStart(node)
    : calledByTask(context, choosing));
  const isRoutine = new Set(routine);
  const special = ofPhase.filter(name => allows(name) && !isRoutine.has(name));
  return pickLate(special, random) ?? pickLate(routine.filter(allows), random) ?? random.pick(allowed);
}

/** What the node calls in normal operation. */
async function routineOf(
  { cluster, clock }: FaultContext,
  { node, phase, signal }: Choosing,
): Promise<readonly string[]> {
  const functions = present(cluster.functions);
  const last = lastSeen.get(functions);
  if (phase === 'running' && last?.node === node && clock.now() - last.at < freshMs * nanosPerMs) return last.names;
  await functions.watch(node);
  await sleep(clock, watchMs, signal);
  const names = await functions.called(node);
  lastSeen.set(functions, { node, at: clock.now(), names });
  return names;
}

async function calledByTask(context: FaultContext, choosing: Choosing): Promise<readonly string[]> {
  const { node, task, signal } = choosing;
  if (task === undefined) return [];
  await withDeadline({ clock: context.clock, signal, deadlineMs: taskMs, what: task }, stop =>
    goThrough(context, { ...choosing, signal: stop }),
  ).catch(() => undefined);
  return await present(context.cluster.functions).called(node);
}

/** Half of the picks are from the last quarter. */
function pickLate(names: readonly string[], random: Random): string | undefined {
  const others = names.filter(name => !dull.test(name));
  const pool = others.length > 0 ? others : names;
  return pool.at(-1 - Math.floor(pool.length * random.fraction() ** 2));
}
