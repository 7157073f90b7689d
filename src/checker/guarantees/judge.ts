/**
 * Decides whether some order of the versions keeps to a rule.
 */
import { present } from '../../base/assert.ts';
import { cycleIn } from '../transactions/graph/cyclic-part.ts';
import { reason } from '../transactions/graph/edges.ts';
import { graphOf } from '../transactions/graph/graph.ts';
import { topologicalOrder } from '../transactions/graph/topological.ts';
import type { Accesses } from './accesses.ts';
import { Constraints, type Link } from './constraints.ts';
import { lanesOf } from './lanes.ts';
import { concludeFromOthers } from './others.ts';
import { concludeFromOwn } from './own.ts';
import type { Rule } from './rules.ts';

export type Judged =
  /** All accesses, so that the writes of each key come in an order that keeps to the rule. */
  | { readonly order: Int32Array }
  /**
   * One link: the access contradicts itself. Several: the version that each one must know is older than its own, which the next one must
   * know, and the last leads to the first.
   */
  | { readonly links: readonly Link[] };

/** Null when the time is over. */
export function judge(accesses: Accesses, rule: Rule, isOver: () => boolean): Judged | null {
  const constraints = new Constraints(accesses);
  const lanes = lanesOf(accesses);
  concludeFromOwn(accesses, rule, lanes, constraints);
  if (constraints.contradiction === null && (rule.writesBefore || rule.readsBefore)) {
    if (!concludeFromOthers({ accesses, rule, lanes, constraints }, isOver)) return null;
  }
  if (constraints.contradiction) return { links: [constraints.contradiction] };
  const graph = graphOf(accesses.count, constraints.edges);
  const order = topologicalOrder(graph);
  if (order) return { order };
  const cycle = present(cycleIn(graph, reason.ww)).map(({ node }) => node);
  return { links: cycle.map((older, at) => constraints.linkOf(older, cycle[(at + 1) % cycle.length]!)) };
}
