/**
 * Ends a fault from which a node may die: removes the cause, gives the node time to die of it still, and starts the node
 * again if it did.
 */
import type { NodeName } from '../base/names.ts';
import { repeatUntil } from '../base/time.ts';
import type { FaultContext } from './fault.ts';
import { revive } from './node-state.ts';

/** A process that has met the cause may still be on its way out when the cause is gone. */
const mayStillDieMs = 500;
const betweenLooksMs = 100;

export interface RestartOptions extends Pick<FaultContext, 'cluster' | 'clock'> {
  readonly node: NodeName;
  readonly removeCause: () => Promise<void>;
  /** Called when the node has died, before it is started again. */
  readonly onDeath?: () => Promise<void>;
}

export async function restartAfter({ cluster, clock, node, removeCause, onDeath }: RestartOptions): Promise<void> {
  const { processes } = cluster;
  await removeCause();
  const isDead = async (): Promise<boolean> => (await processes.inspect(node)).status === 'dead';
  if (await repeatUntil({ clock, withinMs: mayStillDieMs, everyMs: betweenLooksMs }, isDead, Boolean))
    await onDeath?.();
  await revive(processes, node);
}
