/**
 * The shortest cycle of a graph, which is the easiest to explain.
 *
 * Breadth first from each node, and never deeper than the best cycle so far. It may take a time that grows with the square of the
 * nodes, so it has a budget, and no verdict should depend on it.
 */
import { reason } from './edges.ts';
import type { Graph } from './graph.ts';

/** A node, and the reason of the edge that leads from it to the next node of the cycle. */
export interface CycleStep {
  readonly node: number;
  readonly reason: number;
}

export interface CycleRules {
  /** The reasons that the edges may have. Links are always followed; they cost no length, and are left out of the cycle. */
  readonly mask: number;
  /** Those that one of the edges must have; the others must not, unless they are in `mask` too. @default mask */
  readonly once?: number;
  /** Only cycles that begin at such a node are looked for. @default any node */
  readonly isStart?: (node: number) => boolean;
  /** How many edges may be looked at before the search ends with the best cycle that it has, if it has one. */
  readonly budget?: number;
}

/** Returns null when there is no such cycle. */
export function shortestCycle(graph: Graph, rules: CycleRules): readonly CycleStep[] | null {
  const { mask, once = mask, budget = 20_000_000 } = rules;
  const { nodes, first, to, reasons } = graph;
  const [seenFrom, before, by] = [new Int32Array(nodes).fill(-1), new Int32Array(nodes), new Uint8Array(nodes)];
  let best: readonly CycleStep[] | null = null;
  let looked = 0;
  const canBegin = (node: number): boolean => {
    if (rules.isStart?.(node) === false) return false;
    for (let edge = first[node]!; edge < first[node + 1]!; edge++) if ((reasons[edge]! & once) !== 0) return true;
    return false;
  };
  /** Adds what `node` leads to. Returns whether that is `start`. */
  const follow = (node: number, start: number, allowed: number, found: number[]): CycleStep | null => {
    looked += first[node + 1]! - first[node]!;
    for (let edge = first[node]!; edge < first[node + 1]!; edge++) {
      const other = to[edge]!;
      if ((reasons[edge]! & allowed) === 0 || seenFrom[other] === start) continue;
      if (other === start) return { node, reason: reasons[edge]! };
      seenFrom[other] = start;
      before[other] = node;
      by[other] = reasons[edge]!;
      found.push(other);
    }
    return null;
  };
  /** The last step of the shortest cycle through `start`, if it has at most `longest` edges. */
  const search = (start: number, longest: number): CycleStep | null => {
    let current = [start];
    for (let length = 0; current.length > 0 && length <= longest; length++) {
      const later: number[] = [];
      let end: CycleStep | null = null;
      // Links come first, and what they lead to is added to `current` while it is read.
      for (const node of current) if ((end = follow(node, start, reason.link, current))) return end;
      if (length === longest) return null;
      for (const node of current) if ((end = follow(node, start, node === start ? once : mask, later))) return end;
      current = later;
    }
    return null;
  };
  for (let start = 0; start < nodes && (best?.length ?? 3) > 2; start++) {
    if (best !== null && looked > budget) break;
    const end = canBegin(start) ? search(start, (best?.length ?? Number.POSITIVE_INFINITY) - 1) : null;
    if (end) best = walkBack(start, end);
  }
  return best;

  function walkBack(start: number, end: CycleStep): readonly CycleStep[] {
    const steps = [end];
    for (let { node } = end; node !== start; node = before[node]!)
      steps.unshift({ node: before[node]!, reason: by[node]! });
    return steps.filter(step => step.reason !== reason.link);
  }
}
