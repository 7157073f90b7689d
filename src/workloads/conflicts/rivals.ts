/**
 * Finds conflicts: two replicas changed a key differently, and the history shows that the second did not know of the first change.
 * They were partitioned, or a read just before the second one still missed the first. Overlap is not enough: a leader may order both.
 *
 * Only neighbouring changes are compared, so the count is a lower bound. It decides nothing.
 */
import { replicaName } from '../../checker/convergence/imported-reads.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { valueKey } from '../../model/value.ts';
import { isChange, stateOf } from './winners.ts';

export type Conflict = 'partitioned' | 'concurrent';

/** `operations`: those of one key. */
export function conflictIn(operations: readonly Operation[], { faults }: History): Conflict | null {
  const shown = new Set(operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok').map(stateOf));
  const lastReads = new Map<string, Operation>();
  /** When a state was last written. */
  const writtenAt = new Map([[valueKey(null), -1]]);
  let conflict: Conflict | null = null;
  let first: Operation | undefined;
  for (const second of operations) {
    if (second.f === 'read' && second.outcome === 'ok') lastReads.set(replicaName(second), second);
    if (!isChange(second)) continue;
    const tookEffect = second.outcome === 'ok' || (second.f === 'write' && shown.has(stateOf(second)));
    if (tookEffect && first && replicaName(first) !== replicaName(second) && stateOf(first) !== stateOf(second)) {
      if (arePartitioned([first, second], faults)) return 'partitioned';
      const read = lastReads.get(replicaName(second));
      const isUnaware = read && read.call > first.return && (writtenAt.get(stateOf(read)) ?? Infinity) < first.call;
      if (isUnaware) conflict = 'concurrent';
    }
    writtenAt.set(stateOf(second), second.return);
    if (tookEffect) first = second;
  }
  return conflict;
}

function arePartitioned(changes: readonly Operation[], faults: History['faults']): boolean {
  return faults.some(
    ({ fault: { groups, cutFrom = Infinity, cutUntil = -Infinity } }) =>
      changes.every(
        ({ callTime, returnTime, outcome }) =>
          callTime >= cutFrom && (outcome === 'ok' ? returnTime : callTime) <= cutUntil,
      ) && groups?.every(group => changes.some(({ node }) => !group.includes(node ?? ''))),
  );
}
