/** Writes through a connected majority until it works steadily. One write would miss repeated elections, and keys that are stuck. */
import { parseDurationMs } from '../../base/duration.ts';
import { nanosPerMs, sleep } from '../../base/time.ts';
import { offerWrite, type ProbeOptions } from '../../generator/run-probe.ts';
import type { CutTurn } from '../../history/liveness.ts';
import type { Plan } from '../plan.ts';

export type Progress = Pick<CutTurn, 'result' | 'outage' | 'elapsed' | 'attempts'>;

/** So many writes in a row must be accepted at the first offer. */
const steadyWrites = 20;
const pauseMs = 20;

/** The result means nothing after the abort. */
export async function keepWriting(
  options: ProbeOptions,
  { deadlineMs, holdMs }: Readonly<Record<'deadlineMs' | 'holdMs', number>>,
): Promise<Progress> {
  const { clock, signal } = options;
  const start = clock.now();
  let { nodes } = options;
  let outage = 0;
  for (let streak = 0; ; ) {
    const since = clock.now();
    const { writes } = await offerWrite({ ...options, nodes, writeDeadlineMs: deadlineMs });
    outage = Math.max(outage, Math.round(clock.now() - since));
    const times = { outage, elapsed: Math.round(clock.now() - start) };
    const accepted = writes.find(({ result }) => result === 'ok');
    if (!accepted) return { result: 'no-write', ...times, attempts: writes };
    streak = accepted.count === 1 ? streak + 1 : 0;
    if (streak >= steadyWrites && times.elapsed >= holdMs * nanosPerMs) return { result: 'ok', ...times, attempts: [] };
    if (streak === 0 && since - start >= deadlineMs * nanosPerMs) return { result: 'unsteady', ...times, attempts: [] };
    // Another node of the majority may be without a leader, and would delay every write.
    nodes = [accepted.node, ...nodes.filter(node => node !== accepted.node)];
    await sleep(clock, pauseMs, signal).catch(() => undefined);
  }
}

/** The greatest bound of the thresholds on `outage`, or null. A stall must be watched for that long. */
export function outageBoundMs({ thresholds = [] }: Pick<Plan, 'thresholds'>): number | null {
  const bounds = thresholds.flatMap(text => /^\s*outage\s*<=?\s*(.*?)\s*$/.exec(text)?.[1] ?? []);
  return bounds.length === 0 ? null : Math.max(...bounds.map(bound => parseDurationMs(bound, Infinity) ?? 0));
}
