/**
 * Chooses the function for a hold, by watching what a node calls just before it.
 *
 * A function that is called all the time meets most interleavings by itself. So the choice prefers those whose first call comes late,
 * and in recovery or maintenance those that normal operation did not call.
 */
import { present } from '../../base/assert.ts';
import type { NodeName } from '../../base/names.ts';
import type { Random } from '../../base/random.ts';
import { sleep, withDeadline } from '../../base/time.ts';
import type { Phase } from '../../runtime/points.ts';
import type { FaultContext } from '../fault.ts';
import { goThrough } from './phases.ts';

interface Choosing extends Phase {
  readonly node: NodeName;
  /** Selects among the names. */
  readonly allows: (name: string) => boolean;
  readonly signal: AbortSignal;
}

const watchMs = 300;
const taskMs = 20_000;
/** Go's generated message code and package initialisers share no state with other threads. */
const dull = /^[^(]*pb\.|\.init(\.|$)/;

/** Rejects if the node has no function that is allowed. */
export async function chooseFunction(context: FaultContext, choosing: Choosing): Promise<string> {
  const { node, allows } = choosing;
  const functions = present(context.cluster.functions);
  const random = context.random.fork('function');
  await functions.watch(node);
  const allowed = [...new Set((await functions.names(node)).filter(allows))];
  if (allowed.length === 0) throw new Error('no function of its program has such a name');
  if (allowed.length === 1) return present(allowed[0]);
  await sleep(context.clock, watchMs, choosing.signal);
  const routine = await functions.called(node);
  const ofPhase = await (choosing.phase === 'recovery'
    ? functions.calledAtStart(node)
    : calledByTask(context, choosing));
  const isRoutine = new Set(routine);
  const special = ofPhase.filter(name => allows(name) && !isRoutine.has(name));
  return pickLate(special, random) ?? pickLate(routine.filter(allows), random) ?? random.pick(allowed);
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
