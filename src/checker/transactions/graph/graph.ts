/**
 * A directed graph, and its components: the largest sets of nodes that all reach each other. There is a cycle exactly where a component
 * has more than one node, because no edge leads from a node to itself.
 */
import { type Edges, reason } from './edges.ts';

/** The edges that leave node `v` are those from `first[v]` to `first[v + 1]`. */
export interface Graph {
  readonly nodes: number;
  readonly first: Int32Array;
  readonly to: Int32Array;
  readonly reasons: Uint8Array;
}

export function graphOf(nodes: number, ...lists: readonly Pick<Edges, 'from' | 'to' | 'reasons' | 'size'>[]): Graph {
  const first = new Int32Array(nodes + 1);
  for (const { from, size } of lists) for (let edge = 0; edge < size; edge++) first[from[edge]! + 1]!++;
  for (let node = 0; node < nodes; node++) first[node + 1]! += first[node]!;
  const free = first.slice(0, nodes);
  const sorted = { to: new Int32Array(first[nodes]!), reasons: new Uint8Array(first[nodes]!) };
  for (const { from, to, reasons, size } of lists) {
    for (let edge = 0; edge < size; edge++) {
      const place = free[from[edge]!]!++;
      sorted.to[place] = to[edge]!;
      sorted.reasons[place] = reasons[edge]!;
    }
  }
  return { nodes, first, ...sorted };
}

export interface Components {
  /** The component of each node. A component has a greater number than those that it leads to. */
  readonly of: Int32Array;
  readonly sizes: readonly number[];
  readonly isCyclic: boolean;
}

/** The components over the edges whose reason is in `mask` (Tarjan's algorithm, without recursion). */
export function componentsOf(graph: Graph, mask: number): Components {
  const { nodes, first, to, reasons } = graph;
  const followed = mask | reason.link;
  const number = new Int32Array(nodes);
  const lowest = new Int32Array(nodes);
  const of = new Int32Array(nodes).fill(-1);
  const next = first.slice(0, nodes);
  const [path, stack] = [new Int32Array(nodes), new Int32Array(nodes)];
  const sizes: number[] = [];
  let [isCyclic, numbered, depth, height] = [false, 0, -1, 0];
  const enter = (node: number): void => {
    number[node] = lowest[node] = ++numbered;
    path[++depth] = node;
    stack[height++] = node;
  };
  const close = (root: number): void => {
    const before = height;
    do of[stack[--height]!] = sizes.length;
    while (stack[height] !== root);
    sizes.push(before - height);
    if (before - height > 1) isCyclic = true;
  };
  for (let root = 0; root < nodes; root++) {
    if (number[root] === 0) enter(root);
    while (depth >= 0) {
      const node = path[depth]!;
      if (next[node]! < first[node + 1]!) {
        const edge = next[node]!++;
        if ((reasons[edge]! & followed) === 0) continue;
        const other = to[edge]!;
        if (number[other] === 0) enter(other);
        else if (of[other]! < 0 && number[other]! < lowest[node]!) lowest[node] = number[other]!;
        continue;
      }
      if (lowest[node] === number[node]) close(node);
      depth--;
      if (depth >= 0 && lowest[node]! < lowest[path[depth]!]!) lowest[path[depth]!] = lowest[node]!;
    }
  }
  return { of, sizes, isCyclic };
}

/** The marked nodes, each before those that it leads to. There must be no cycle. */
export function inOrder({ of, sizes }: Components, marked: Uint8Array): Int32Array {
  const byComponent = new Int32Array(sizes.length).fill(-1);
  for (let node = 0; node < marked.length; node++) if (marked[node] === 1) byComponent[of[node]!] = node;
  const order = new Int32Array(sizes.length);
  let size = 0;
  for (let component = sizes.length - 1; component >= 0; component--) {
    if (byComponent[component]! >= 0) order[size++] = byComponent[component]!;
  }
  return order.slice(0, size);
}
