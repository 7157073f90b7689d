/**
 * Edges between transactions: the first one comes before the second, for this reason.
 *
 * Nodes that are no transactions save edges: where every one of many must come before every one of many others, all lead to one such
 * node, and it leads to all. An edge that leaves it is a `link`; the reason is that of the edge by which it was entered.
 */
import { grown } from '../../../base/grown.ts';

/** Reasons are bits, so that a level can name those which it looks at. */
export const reason = {
  /** Both wrote the key, and the version of the second one is the later one. */
  ww: 1,
  /** The second one read what the first one wrote. */
  wr: 2,
  /** The second one wrote a later version than the one that the first one read. */
  rw: 4,
  /** They belong to one process, and the first one was called earlier. */
  session: 8,
  /** The first one had returned before the second one was called. */
  realTime: 16,
  /** Leaves a node that is no transaction. Every level follows it. */
  link: 32,
  /** As ww, but only because the other order would break consistent view: the first one missed a write of the second one. */
  forced: 64,
  /** As ww, but only in one of the orders that are tried for appends that nobody saw. */
  assumed: 128,
} as const;

/** A growing list of edges. */
export class Edges {
  from: Int32Array;
  to: Int32Array;
  reasons: Uint8Array;
  size = 0;

  constructor(capacity = 1024) {
    this.from = new Int32Array(capacity);
    this.to = new Int32Array(capacity);
    this.reasons = new Uint8Array(capacity);
  }

  add(from: number, to: number, why: number): void {
    const at = this.size++;
    if (at === this.from.length) this.grow();
    this.from[at] = from;
    this.to[at] = to;
    this.reasons[at] = why;
  }

  private grow(): void {
    this.from = grown(this.from);
    this.to = grown(this.to);
    this.reasons = grown(this.reasons);
  }
}
