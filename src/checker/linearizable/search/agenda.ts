/**
 * Decides which configuration is visited next: the one that has reached the farthest return, minus a cost for each
 * `info` operation that it has used. Without that cost, a search would spend `info` operations freely to explain the
 * first part of a history, and would lack them much later.
 *
 * Any order of visits finds the same verdict; this one finds it soon. There is a stack of nodes for each priority,
 * linked through the records of the nodes, so among equal priorities the newest node comes first.
 */
import type { Nodes } from './nodes.ts';

export class Agenda {
  private readonly nodes: Nodes;
  /** The newest node of each priority, or -1. */
  private readonly tops: Int32Array;
  private highest = -1;

  /** Priorities are integers from 0 to `most`. */
  constructor(nodes: Nodes, most: number) {
    this.nodes = nodes;
    this.tops = new Int32Array(most + 1).fill(-1);
  }

  push(node: number, priority: number): void {
    this.nodes.setBelow(node, this.tops[priority]!);
    this.tops[priority] = node;
    if (priority > this.highest) this.highest = priority;
  }

  /** Returns the node to visit next, or -1. It stays on the agenda until `pop`. */
  top(): number {
    while (this.highest >= 0) {
      const node = this.tops[this.highest]!;
      if (node !== -1) return node;
      this.highest--;
    }
    return -1;
  }

  /** The priority of the node that `top` returned. */
  get priority(): number {
    return this.highest;
  }

  pop(): void {
    this.tops[this.highest] = this.nodes.below(this.tops[this.highest]!);
  }
}
