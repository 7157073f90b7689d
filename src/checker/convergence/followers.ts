/**
 * The followers of a store in which only a leader serves reads. They owe no result to the final reads.
 *
 * Only the error code `wrong-node` makes a follower. Any other failure may just as well come from a dead replica.
 */
import { countWhile } from '../../base/bisect.ts';
import type { NodeName } from '../../base/names.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { finalOperations } from './final-reads.ts';
import { Leadership } from './leadership.ts';

/** Leaves out the nodes that deferred final reads to a leader and were still responding at the end. */
export function withoutFollowers(history: History, nodes: readonly NodeName[]): readonly NodeName[] {
  if (nodes.length === 0) return nodes;
  const [finals, leadership] = [finalOperations(history), leadershipIn(history)];
  return nodes.filter(node => {
    const own = finals.filter(read => read.node === node);
    const last = own.at(-1);
    const responds = last?.outcome === 'ok' || last?.errorCode === 'wrong-node';
    return !(responds && own.some(read => leadership.defers(node, read)));
  });
}

/** The nodes that deferred every final read that they were sent. */
export function confirmedFollowers(history: History, leadership = leadershipIn(history)): readonly NodeName[] {
  const finals = finalOperations(history);
  return history.header.nodes.filter(node => {
    const own = finals.filter(read => read.node === node);
    return own.length > 0 && own.every(read => leadership.defers(node, read));
  });
}

export function leadershipIn(history: History): Leadership {
  const leadership = new Leadership();
  const finals = finalOperations(history);
  const [first] = finals;
  if (!first || finals.every(({ outcome }) => outcome !== 'fail')) return leadership;
  const functions = new Set(finals.map(({ f }) => f));
  const reads: Operation[] = [];
  for (const each of history.operations) if (functions.has(each.f)) reads.push(each);
  const before = (edge: 'begin' | 'end'): ((index: number) => number) => {
    const indices = Float64Array.from(history.faults, fault => fault[edge]).toSorted();
    return index => countWhile(indices.length, at => indices[at]! < index);
  };
  const [begunBefore, endedBefore] = [before('begin'), before('end')];
  // An operation with an unknown outcome never returns.
  const endOf = ({ call, return: end }: Operation): number => (Number.isFinite(end) ? end : call);
  for (const read of reads.toSorted((left, right) => endOf(left) - endOf(right))) {
    const ended = endedBefore(read.call);
    leadership.see({
      ...read,
      calmPeriod: begunBefore(endOf(read)) === ended ? ended : null,
      isFinal: read.id >= first.id,
    });
  }
  return leadership;
}
