/** Remembers, in bounded memory, on which nodes and keys each function has succeeded. */
import type { NodeName } from '../../base/names.ts';
import type { Invocation } from '../../history/event.ts';

/** Per function, this many of the first keys are kept, and as many of the latest. */
const keptAtEachEnd = 2;

interface Summary {
  readonly nodes: Set<NodeName>;
  readonly sample: Invocation[];
}

export class Successes {
  private readonly byFunction = new Map<string, Summary>();

  add(node: NodeName, invocation: Invocation): void {
    const { f, key } = invocation;
    const entry: Summary = this.byFunction.get(f) ?? { nodes: new Set(), sample: [] };
    this.byFunction.set(f, entry);
    entry.nodes.add(node);
    // Transactions and transfers have their keys in the value.
    if (key !== null && entry.sample.some(each => each.key === key)) return;
    if (entry.sample.push(invocation) > 2 * keptAtEachEnd) entry.sample.splice(keptAtEachEnd, 1);
  }

  matching(isWanted: (invocation: Invocation) => boolean): Summary {
    const entries = [...this.byFunction.values()].filter(({ sample }) => sample.some(isWanted));
    return {
      nodes: new Set(entries.flatMap(({ nodes }) => Array.from(nodes))),
      sample: entries.flatMap(({ sample }) => sample),
    };
  }
}
