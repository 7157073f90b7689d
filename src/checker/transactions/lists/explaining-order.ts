/**
 * An order of the transactions that explains every answer. Any order in which all edges of the graph lead forwards is one. It is replayed
 * before it is returned.
 */
import { assert } from '../../../base/assert.ts';
import type { Transactions } from '../columns.ts';
import { componentsOf, type Graph, inOrder } from '../graph/graph.ts';
import { type AllDependencies, fromData, orderOfCommits, type orders } from '../judge-graph.ts';
import type { Rules } from '../rules.ts';
import { orderFault } from './replay.ts';

type Order = (typeof orders)[number];

export function serialOrder(
  transactions: Transactions,
  { graph, components }: AllDependencies,
  committed: Uint8Array,
  [, needed, order]: Order,
): Int32Array {
  const all = inOrder(components.isCyclic ? componentsOf(graph, fromData | needed) : components, committed);
  return replayed(transactions, all, { isolation: 'serializable', order });
}

/** The order of the commits. The graph must also order the appends that nobody saw. */
export function snapshotOrder(
  transactions: Transactions,
  graph: Graph,
  committed: Uint8Array,
  [, needed, order]: Order,
): Int32Array {
  const all = orderOfCommits({ level: 'snapshot-isolation', order: needed }, graph).filter(t => committed[t] === 1);
  return replayed(transactions, all, { isolation: 'snapshot-isolation', order });
}

function replayed(transactions: Transactions, all: Int32Array, rules: Rules): Int32Array {
  const fault = orderFault(transactions, all, rules);
  assert(fault === null, `the order that shows that ${rules.isolation} holds is wrong: ${fault}`);
  return all;
}
