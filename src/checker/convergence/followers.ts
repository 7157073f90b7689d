/**
 * Recognises a store in which only the leader serves reads. Its followers owe no response to the final reads.
 *
 * Roles come from the last final read of each node, because an election may follow healing. Exactly one node serves it, and no two
 * nodes ever served side by side outside a fault. A follower can be reached and definitely rejects it. If it served earlier,
 * leadership must have moved: the present leader was rejecting reads then.
 */
import type { NodeName } from '../../base/names.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { finalOperations } from './final-reads.ts';

export function withoutFollowers(history: History, nodes: readonly NodeName[]): readonly NodeName[] {
  const followers = nodes.length === 0 ? [] : followersIn(history);
  return nodes.filter(node => !followers.includes(node));
}

/** None in a history without a liveness phase: older releases did not record whether a node that failed could be reached. */
export function confirmedFollowers(history: History): readonly NodeName[] {
  return history.liveness ? followersIn(history) : [];
}

function followersIn(history: History): readonly NodeName[] {
  const finals = finalOperations(history);
  const last = [...new Map(finals.map(read => [read.node, read])).values()];
  const [leader, ...others] = last.filter(({ outcome }) => outcome === 'ok').map(({ node }) => node);
  const rejecting = history.header.nodes.filter(name => last.some(read => read.node === name && isRejection(read)));
  if (!leader || others.length > 0 || rejecting.length === 0) return [];
  const functions = new Set(finals.map(({ f }) => f));
  const reads = [...history.operations].filter(({ f }) => functions.has(f));
  if (servedSideBySide(history, reads)) return [];
  const hasLeaderMoved = reads.some(read => read.node === leader && isRejection(read));
  return rejecting.filter(
    name => hasLeaderMoved || !reads.some(({ node, outcome }) => node === name && outcome === 'ok'),
  );
}

/** The ordinary errors of a store have no code. */
function isRejection({ outcome, errorCode }: Operation): boolean {
  return outcome === 'fail' && errorCode === undefined;
}

/** Whether another node served a read between two successive successes of one node, with no fault in that time. */
function servedSideBySide({ faults }: History, reads: readonly Operation[]): boolean {
  const previous = new Map<Operation['node'], Operation>();
  let lastServed: Operation | undefined;
  for (const read of reads) {
    const before = previous.get(read.node);
    previous.set(read.node, read);
    if (read.outcome !== 'ok') continue;
    const isInterleaved = before?.outcome === 'ok' && before !== lastServed;
    if (isInterleaved && !faults.some(({ begin, end }) => begin < read.return && end > before.call)) return true;
    lastServed = read;
  }
  return false;
}
