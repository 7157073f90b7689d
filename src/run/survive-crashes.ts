/** Lets a run go on after a known crash. The restart is recorded as a kill, because it may lose what a kill loses. */
import { orElse } from '../base/or-else.ts';
import type { Cluster } from '../runtime/cluster.ts';
import type { Recording } from './recording.ts';
import type { RunOptions } from './run-options.ts';

/** Returns the function that ends this. */
export function surviveCrashes(
  { processes }: Cluster,
  { survives, recorder, plan }: RunOptions & Recording,
): (() => void) | undefined {
  let id = Math.max(0, ...plan.schedule.map(fault => fault.id));
  return processes?.survive?.((fingerprint, node) => {
    if (!survives?.(fingerprint)) return false;
    const fault = {
      id: ++id,
      kind: 'kill',
      targets: [node],
      description: `${node}, by a known crash`,
      forgets: 'memory',
    } as const;
    // The history may have been closed.
    return orElse(() => {
      recorder.fault('begin', fault);
      recorder.fault('end', { ...fault, tookEffect: true, evidence: 'it crashed and was restarted' });
      return true;
    }, false);
  });
}
