/** The functions of 0.1.0 that make a `System`. */
import type { Plan } from '../run/plan.ts';
import { systemFor as currentSystemFor } from '../config/systems.ts';
import {
  maelstromSystem as currentMaelstromSystem,
  type MaelstromSystemOptions,
} from '../system/maelstrom/maelstrom.ts';
import type { TopologyName } from '../system/maelstrom/topology.ts';
import type { System } from '../system/system.ts';
import { updateAt, upgradeClient } from '../config/plan/upgrade-plan.ts';
import { withPrimaries } from '../system/upgrade-system.ts';

interface OldMaelstromOptions extends Omit<MaelstromSystemOptions, 'probes'> {
  /** Whether nodes are asked for `role` and `replica`. `once`: a running node that ignores its first request gets no more. @default 'never' */
  readonly probes?: 'never' | 'once' | 'always';
  /** @default that of the plan */
  readonly topology?: TopologyName | 'tree';
}

/** @deprecated `planRun` returns the system of its plan. */
export function systemFor(choice: Plan['system']): System {
  const system = currentSystemFor(updateAt(choice, ['described', 'client'], upgradeClient) as Plan['system']);
  return { ...system, open: async options => withPrimaries(await system.open(options), options.signal) };
}

/** A system whose nodes are processes that speak the Maelstrom protocol. */
export function maelstromSystem({ probes = 'never', topology, ...rest }: OldMaelstromOptions): System {
  const system = currentMaelstromSystem({ ...rest, probes: probes !== 'never' });
  return {
    ...system,
    async open(options) {
      const open = await system.open({
        ...options,
        topology: topology === 'tree' ? 'tree2' : (topology ?? options.topology),
      });
      if (probes !== 'once') return withPrimaries(open, options.signal);
      const isRunning = async (node: string): Promise<boolean> =>
        (await open.cluster.processes.inspect(node)).status === 'running';
      const role = untilIgnored(node => open.role?.(node, options.signal), isRunning);
      const replica = untilIgnored(node => open.replica?.(node), isRunning);
      return withPrimaries({ ...open, role, replica }, options.signal);
    },
  };
}

function untilIgnored<T>(
  ask: (node: string) => Promise<T | null> | undefined,
  isRunning: (node: string) => Promise<boolean>,
): (node: string) => Promise<T | null> {
  const responds = new Map<string, boolean>();
  return async node => {
    if (responds.get(node) === false) return null;
    const response = (await ask(node)) ?? null;
    if (response !== null) responds.set(node, true);
    else if ((await isRunning(node)) && !responds.has(node)) responds.set(node, false);
    return response;
  };
}
