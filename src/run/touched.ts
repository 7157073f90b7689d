/** Tracks which services of a run got a request or a fault that took effect, so that the verdict can name the others. */
import type { NodeName } from '../base/names.ts';
import type { HistoryEvent } from '../history/event.ts';

export class Touched {
  /** See `RunFacts.servedFunctions`. */
  readonly functions = new Set<string>();
  private readonly nodes = new Set<NodeName | null | undefined>();

  see(event: HistoryEvent): void {
    if (event.type === 'invoke') this.nodes.add(event.node);
    if (event.type === 'fault' && event.fault.tookEffect) for (const node of event.fault.targets) this.nodes.add(node);
  }

  untouched(services: readonly NodeName[]): readonly NodeName[] {
    return services.filter(name => !this.nodes.has(name));
  }
}
