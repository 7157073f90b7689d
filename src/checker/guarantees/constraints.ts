/**
 * What follows from what must be known. If a read returned another version than one that it must know, that one is the older of the two.
 * A read that must know something and found nothing contradicts itself, and so does a set without an element that its reader must know.
 *
 * An order of the versions exists exactly when these conclusions have no cycle.
 */
import { firstNotBelow } from '../../base/bisect.ts';
import { Edges, reason } from '../transactions/graph/edges.ts';
import type { Accesses } from './accesses.ts';

/** The access `at` must know the version `known`. */
export interface Link {
  readonly at: number;
  readonly known: number;
}

export class Constraints {
  /** From the older version to the newer one. */
  readonly edges = new Edges();
  /** What no order explains. */
  contradiction: Link | null = null;
  private readonly accesses: Accesses;
  /** By edge: the access that it was concluded at. */
  private readonly origins: number[] = [];

  constructor(accesses: Accesses) {
    this.accesses = accesses;
  }

  add(known: number, at: number): void {
    const { isWrite, begin, end, seen, grows } = this.accesses;
    const isFirst = begin[at] === end[at];
    if (isWrite[at] === 1 ? known === at : grows ? !this.sees(at, known) : isFirst) {
      this.contradiction ??= { at, known };
      return;
    }
    if (grows) return;
    const version = isWrite[at] === 1 ? at : seen[begin[at]!]!;
    if (known === version) return;
    this.edges.add(known, version, reason.ww);
    this.origins.push(at);
  }

  /** Why the one version is older than the other. */
  linkOf(older: number, newer: number): Link {
    const { from, to } = this.edges;
    let edge = 0;
    while (from[edge] !== older || to[edge] !== newer) edge++;
    return { at: this.origins[edge]!, known: older };
  }

  private sees(at: number, version: number): boolean {
    const { begin, end, seen } = this.accesses;
    const place = firstNotBelow(seen, version, begin[at]!, end[at]!);
    return place < end[at]! && seen[place] === version;
  }
}
