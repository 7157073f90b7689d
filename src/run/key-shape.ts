/** What a plan's shape means for its store. */
import { type Inventory, registerInventory } from '../generator/inventory.ts';
import type { WorkloadOptions } from '../generator/workload.ts';
import type { PlannedRun } from './plan.ts';

type Run = Pick<PlannedRun, 'plan' | 'system' | 'workload'>;

/** Whether the client takes a `delete` among the operations of this workload. */
export function canDelete({ plan, system, workload }: Run): boolean {
  if (workload.functions.includes('delete') || system.clientFeatures?.includes('register-delete')) return true;
  const client = 'described' in plan.system ? plan.system.described.client : null;
  // A plan says how it is sent if the survey found a `delete` that the client program does not declare.
  return client?.type === 'http' ? 'delete' in client.http.functions : plan.sentAs !== undefined;
}

/** The options of the generator that choose its keys. */
export function keyOptions(run: Run): Pick<WorkloadOptions, 'activeKeys' | 'shape'> {
  const { activeKeys, shape } = run.plan;
  return { activeKeys, shape: shape && { ...shape, deletes: canDelete(run) ? shape.deletes : 0 } };
}

/** Shaped registers are all read back, since a sample would miss the loss of a few among thousands. */
export function inventoryOf({ plan, workload }: Pick<Run, 'plan' | 'workload'>): Inventory | undefined {
  return workload.inventory?.() ?? (plan.shape && workload.model ? registerInventory() : undefined);
}
