/**
 * The part of a graph that can have cycles: the components of more than one node. It is usually tiny, so every level can be judged there
 * in no time.
 */
import { type CycleStep, shortestCycle } from './cycle.ts';
import { Edges } from './edges.ts';
import { type Components, componentsOf, type Graph, graphOf } from './graph.ts';

export interface CyclicPart {
  readonly graph: Graph;
  /** What its nodes were called in the whole graph. */
  readonly names: readonly number[];
}

export function cyclicPart(whole: Graph, { of, sizes }: Components): CyclicPart {
  const names: number[] = [];
  const numbers = new Int32Array(whole.nodes);
  for (let node = 0; node < whole.nodes; node++) {
    if (sizes[of[node]!]! > 1) numbers[node] = names.push(node) - 1;
  }
  const edges = new Edges();
  for (const node of names) {
    for (let edge = whole.first[node]!; edge < whole.first[node + 1]!; edge++) {
      const other = whole.to[edge]!;
      if (of[other] === of[node]) edges.add(numbers[node]!, numbers[other]!, whole.reasons[edge]!);
    }
  }
  return { graph: graphOf(names.length, edges), names };
}

/** If most of so large a graph is cyclic, copying that part gains nothing, and each search crosses much of it. */
const manyEdges = 200_000;

/**
 * The shortest cycle of edges whose reason is in `mask`, looked for in the cyclic part; null if there is none. One of its edges
 * may have a reason in `once` instead. `starts` marks the nodes from which to search, by default all.
 */
export function cycleIn(whole: Graph, mask: number, once = 0, starts?: Uint8Array): readonly CycleStep[] | null {
  const components = componentsOf(whole, mask | once);
  if (!components.isCyclic) return null;
  const { of, sizes } = components;
  if (starts && whole.to.length > manyEdges && sizes.length < whole.nodes / 2) {
    const isStart = (node: number): boolean => starts[node] === 1 && sizes[of[node]!]! > 1;
    return shortestCycle(whole, { mask, once: mask | once, isStart, budget: whole.to.length });
  }
  const { graph, names } = cyclicPart(whole, components);
  const isStart = (node: number): boolean => !starts || starts[names[node]!] === 1;
  return (
    shortestCycle(graph, { mask, once: mask | once, isStart })?.map(step => ({ ...step, node: names[step.node]! })) ??
    null
  );
}
