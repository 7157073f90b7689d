/** Systems of 0.1.0 listed their leaders with `primaries()`; today each node is asked for its `role()`. */
import type { OpenSystem } from './system.ts';
import { boundCopy } from '../base/bound-copy.ts';

export function withRole(open: OpenSystem): OpenSystem {
  if (open.role || !open.primaries) return open;
  let asking: Promise<readonly string[] | undefined> | null = null;
  return {
    ...boundCopy(open),
    async role(node) {
      // All nodes are asked in the same tick, and share one call.
      asking ??= Promise.resolve().then(() => {
        asking = null;
        return open.primaries?.(open.cluster.nodes);
      });
      return { leads: (await asking)?.includes(node) === true };
    },
  };
}

export function withPrimaries(open: OpenSystem, signal: AbortSignal): OpenSystem {
  if (!open.role) return open;
  return {
    ...boundCopy(open),
    async primaries(nodes) {
      const roles = await Promise.all(nodes.map(async ({ name }) => await open.role?.(name, signal).catch(() => null)));
      return nodes.filter((_, at) => roles[at]?.leads).map(({ name }) => name);
    },
  };
}
