/**
 * Shortcuts for register transactions without times.
 *
 * The search for an order relies on real time as a guide. Without it, the search takes much longer than the weak levels and rarely
 * decides a large history, so it runs on those only if a required level needs it.
 */
import { ok, type Transactions } from '../columns.ts';
import { cycleIn } from '../graph/cyclic-part.ts';
import { Edges, reason } from '../graph/edges.ts';
import { graphOf } from '../graph/graph.ts';
import { addOrders } from '../graph/orders.ts';
import { topologicalOrder } from '../graph/topological.ts';
import type { Inference } from '../inference.ts';
import { cycleAnomaly, withStronger } from '../judge-graph.ts';
import { byLevel, includes, type Level } from '../levels.ts';
import { createRefusals } from '../refusals.ts';
import type { IsolationVerdict, TransactionAnomaly } from '../verdict.ts';
import { givenOf } from '../weak/given.ts';
import { isWeakLevel, weakAnomaly } from '../weak/judge-weak.ts';
import type { Writes } from '../writes.ts';
import { accessesOf } from './accesses.ts';
import { readsFrom } from './reads-from.ts';
import { orderFault } from './replay.ts';

/** Null unless the transactions can have run one at a time, as they are listed. */
export function judgeAsListed(transactions: Transactions, writes: Writes): IsolationVerdict | null {
  const { count, outcome } = transactions;
  const listed = new Int32Array(count);
  let size = 0;
  for (let t = 0; t < count; t++) if (outcome[t] === ok) listed[size++] = t;
  const order = listed.subarray(0, size);
  // The list has each session in its order.
  if (orderFault(transactions, writes, order, { isolation: 'serializable', order: 'plain' }) !== null) return null;
  return { levels: byLevel(() => ({ validity: 'holds' })), order };
}

/** Decides these levels, none of which may be stronger than causal. Others stay unknown unless they follow. */
export function judgeOnly(transactions: Transactions, writes: Writes, asked: readonly Level[]): IsolationVerdict {
  const inference = dataFlow(transactions, writes);
  const found = new Map<Level, TransactionAnomaly>(
    inference.refusals.toReversed().map(({ level, anomaly }) => [level, anomaly]),
  );
  const graph = graphOf(inference.nodes, inference.edges);
  const order = topologicalOrder(graph);
  if (order === null) {
    const plain = cycleIn(graph, reason.wr);
    const level = plain ? 'read-committed' : 'session-read-committed';
    const steps = plain ?? cycleIn(graph, reason.wr | reason.session)!;
    if (!found.has(level)) found.set(level, cycleAnomaly(transactions, steps, inference));
  } else if (found.size === 0) {
    for (const level of asked.filter(isWeakLevel)) {
      const anomaly = weakAnomaly(level, givenOf(transactions, inference, order), inference);
      if (anomaly) found.set(level, anomaly);
    }
  }
  const refuted = withStronger(found);
  const decided: readonly Level[] = ['session-read-committed', ...asked.filter(level => !refuted.has(level))];
  return {
    levels: byLevel(level => {
      const anomaly = refuted.get(level);
      if (anomaly) return { validity: 'fails', anomaly };
      if (decided.some(one => includes(one, level))) return { validity: 'holds' };
      return { validity: 'unknown', detail: 'it was not required' };
    }),
    order: null,
  };
}

/** Only who read from whom, and the order of each session. */
function dataFlow(transactions: Transactions, writes: Writes): Inference {
  const { count, first, kind } = transactions;
  const refusals = createRefusals();
  const from = readsFrom(transactions, writes, refusals);
  const { committed, source } = from;
  const edges = new Edges(kind.length - writes.count + count);
  for (let t = 0; t < count; t++) {
    for (let access = first[t]!; access < first[t + 1]!; access++)
      if (source[access]! >= 0) edges.add(source[access]!, t, reason.wr);
  }
  return {
    committed,
    edges,
    nodes: addOrders(edges, transactions, committed, { perTransaction: 1, nodes: count, onlySessions: true }),
    source,
    refusals: refusals.list(),
    prove: (writer, reader) => ({ accesses: accessesOf(transactions, from).thatWereRead(writer, reader) }),
  };
}
