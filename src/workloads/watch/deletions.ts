/** A deletion may report that it changed nothing only if the entry may have been absent at some moment of the request. */
import { groupBy } from '../../base/group-by.ts';
import { atNode } from '../../checker/anomalies/words.ts';
import type { Operation } from '../../history/operation.ts';
import { greatestBefore } from '../shared/given-numbers.ts';
import { type ChangeLog, showChange } from './changes.ts';
import type { WatchAnomalies } from './kinds.ts';
import { entryOf, isRevision } from './operations.ts';

const isNoOp = ({ outcome, output = null }: Operation): boolean => outcome === 'ok' && output === null;

export function checkDeletions(writes: readonly Operation[], { changes }: ChangeLog, anomalies: WatchAnomalies): void {
  const changesOf = groupBy(changes, ({ name }) => name);
  const deletions = writes.filter(({ f, outcome }) => f === 'delete-entry' && outcome !== 'fail');
  // A request with several deletions changes nothing if any one of its entries is missing.
  const excuses = groupBy(deletions.filter(isNoOp), ({ id }) => id);
  const refuted = new Set<Operation>();
  // One of unknown outcome may take effect at any later time.
  const revisionOf = ({ outcome, output }: Operation): number =>
    outcome === 'ok' && isRevision(output) ? output : Infinity;
  for (const [name, own] of groupBy(deletions, deletion => entryOf(deletion).name)) {
    const puts = changesOf.get(name)?.filter(({ value }) => value !== null) ?? [];
    const putBefore = greatestBefore(puts, {
      since: ({ witness }) => witness.return,
      size: ({ revision }) => revision,
    });
    const rivalBefore = greatestBefore(
      own.filter(each => !isNoOp(each)),
      { since: ({ call }) => call, size: revisionOf },
    );
    for (const deletion of own.filter(isNoOp)) {
      const [put, rival] = [putBefore(deletion.call), rivalBefore(deletion.return)];
      if (!put || (rival && revisionOf(rival) >= put.revision)) continue;
      refuted.add(deletion);
      if (!excuses.get(deletion.id)?.every(each => refuted.has(each))) continue;
      anomalies.add('ignored-delete', () => ({
        key: deletion.key,
        explanation: `${atNode(deletion)} found no "${name}" to delete, despite ${showChange(put)}. No other client had deleted it.`,
        operations: [put.witness.id, deletion.id],
      }));
    }
  }
}
