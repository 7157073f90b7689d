/** Starts the system of a run within a deadline, prepared for the faults of its schedule. */
import type { Random } from '../base/random.ts';
import { withDeadline } from '../base/time.ts';
import { requireStates } from '../fault/awaited-state.ts';
import { sparesOf } from '../fault/founders.ts';
import { capabilitiesFor, requireCapabilities } from '../fault/kinds/catalogue.ts';
import type { OpenSystem } from '../system/system.ts';
import { workloads } from '../workloads/catalogue.ts';
import { askedOperations } from './carried-out.ts';
import type { RunOptions } from './run-options.ts';

const openDeadlineMs = 30_000;

export async function openSystem(options: RunOptions, random: Random): Promise<OpenSystem> {
  const { plan, system, clock, signal } = options;
  const { of } = askedOperations(options.workload, system);
  requireStates(plan.schedule, state => system.states?.includes(state) ?? true);
  const deadlineMs = system.openDeadlineMs ?? openDeadlineMs;
  return await withDeadline({ clock, signal, deadlineMs, what: `start of ${system.name}` }, async stop => {
    const open = await system.open({
      nodes: plan.nodes,
      workload: of,
      empty: workloads.find(({ name }) => name === of)?.empty,
      random: random.fork('system'),
      clock,
      directory: options.directory.path,
      latency: plan.latency,
      network: plan.network,
      attach: plan.attach,
      topology: plan.topology,
      ...(options.onProgress ? { onProgress: options.onProgress } : {}),
      needs: capabilitiesFor(plan.schedule, options.faults),
      spares: sparesOf(plan, options.faults),
      onCapabilities: available => requireCapabilities(plan.schedule, available, options.faults),
      signal: stop,
    });
    // Nobody waits for it any more.
    if (stop.aborted) await open[Symbol.asyncDispose]();
    return open;
  });
}
