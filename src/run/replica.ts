/** Reads a node's own copy of the data, which client reads may not reveal. */
import type { NodeName } from '../base/names.ts';
import { type Deadline, withDeadline } from '../base/time.ts';
import type { OpenSystem } from '../system/system.ts';

export type ReplicaState = Readonly<Record<string, unknown>>;

/** Null when the node cannot show it in time. */
export async function replicaOf(
  node: NodeName,
  { open, ...limit }: Omit<Deadline, 'what'> & { readonly open: OpenSystem },
): Promise<ReplicaState | null> {
  const read = async (): Promise<ReplicaState | null> => (await open.replica?.(node)) ?? null;
  return await withDeadline({ ...limit, what: node }, read).catch(() => null);
}
