/**
 * Moves the wall clocks of nodes forward or back in one jump; the clock of the machine is never touched.
 *
 * Begin and end measure the clock on the node, and reject when it is not where it was set. How it can mislead: systems that
 * measure time by the monotonic clock, as they should, do not notice. And programs that ask the kernel without the C
 * library, as Go programs do, cannot be deceived in this way, although the measurement is.
 */
import { z } from 'zod';
import { present } from '../../base/assert.ts';
import type { NodeName } from '../../base/names.ts';
import { repeatUntil } from '../../base/time.ts';
import type { Fault, FaultContext, FaultKind } from '../fault.ts';
import { nodeFault } from '../node-fault.ts';
import { requireRunning } from '../node-state.ts';

/** A smaller offset cannot be told from the time that the measurement takes. */
const leastMs = 500;
/** libfaketime has no limit of its own, but a later time has no exact number of milliseconds. */
const mostYears = 250_000;
const mostMs = mostYears * 365 * 86_400_000;
const schema = z.strictObject({
  offsetMs: z
    .number()
    .int()
    .min(-mostMs)
    .max(mostMs)
    .refine(value => Math.abs(value) >= leastMs, { error: `must be at least ${leastMs}ms` })
    .default(60_000),
  direction: z.enum(['forward', 'back', 'random']).optional(),
});

export const clock: FaultKind = {
  name: 'clock',
  summary: 'moves wall clocks forward or back, and resets them at the end',
  audit: {
    variants: [{ target: 'primaries', parameters: { direction: 'back' } }, { parameters: { direction: 'forward' } }],
  },
  holds: 'clock',
  forgets: 'nothing',
  schema,
  needs: () => ['clock'],
  contradiction: ({ parameters: { offsetMs, direction } }) =>
    Number(offsetMs) < 0 && direction !== undefined ? 'a negative offset already has a direction' : null,
  // The end of a jump forward is a jump back.
  delaysTimersMs(parameters) {
    const { offsetMs, direction } = schema.parse(parameters);
    return direction === 'back' ? 0 : Math.max(0, offsetMs);
  },
  prepare(context, parameters) {
    const { offsetMs, direction = 'forward' } = schema.parse(parameters);
    const way = direction === 'random' ? context.random.pick(['forward', 'back'] as const) : direction;
    return clockFault(context, way === 'back' ? -offsetMs : offsetMs);
  },
};

const withinMs = 1_000;
const betweenLooksMs = 100;

function clockFault(context: FaultContext, offsetMs: number): Fault {
  const { cluster, targets, clock: time } = context;
  const clocks = present(cluster.clocks, 'the cluster has the capability clock');
  const toleranceMs = Math.min(1_000, Math.abs(offsetMs) / 2);

  const set = async (node: NodeName, wantedMs: number): Promise<void> => {
    await clocks.skew(node, wantedMs);
    const isSet = (ms: number): boolean => Math.abs(ms - wantedMs) <= toleranceMs;
    const limits = { clock: time, withinMs, everyMs: betweenLooksMs };
    const measuredMs = await repeatUntil(limits, () => clocks.offsetMs(node), isSet);
    if (!isSet(measuredMs)) throw new Error(`its clock is ${off(measuredMs)} and should be ${off(wantedMs)}`);
  };
  return nodeFault({
    context,
    description: `${targets.join(' ')}: clock ${off(offsetMs)}`,
    strike: node => set(node, offsetMs),
    async measure(node) {
      const ms = await clocks.offsetMs(node);
      return { tookEffect: Math.abs(ms - offsetMs) <= toleranceMs, evidence: `measured ${off(ms)}` };
    },
    async undo(node) {
      await set(node, 0);
      await requireRunning(cluster.processes, node);
    },
  });
}

/** `60000 ms ahead` */
function off(ms: number): string {
  const whole = Math.round(ms);
  return whole === 0 ? 'right' : `${Math.abs(whole)} ms ${whole > 0 ? 'ahead' : 'behind'}`;
}
