/** Only revisions that exist can be compacted. A client that resumes at a later one skips the writes in between. */
import type { Operation } from '../../history/operation.ts';
import { greatestBefore } from '../shared/given-numbers.ts';
import { type Batch, showWatch } from './batches.ts';
import type { WatchAnomalies } from './kinds.ts';
import { isRevision } from './operations.ts';

export function checkCompactions(
  batches: readonly Batch[],
  writes: readonly Operation[],
  anomalies: WatchAnomalies,
): void {
  const notices = batches.flatMap(batch =>
    batch.messages.flatMap(message => ('compacted' in message ? [{ batch, upTo: message.compacted }] : [])),
  );
  const noticeBefore = greatestBefore(notices, {
    since: ({ batch }) => batch.operation.return,
    size: ({ upTo }) => upTo,
  });
  for (const { id, key, call, outcome, output } of writes) {
    const notice = noticeBefore(call);
    if (!notice || outcome !== 'ok' || !isRevision(output) || output >= notice.upTo) continue;
    anomalies.add('wrong-compaction', () => ({
      key,
      explanation: `${showWatch(notice.batch)} was told that revisions before ${notice.upTo} are compacted, but a later write got revision ${output}.`,
      operations: [notice.batch.operation.id, id],
    }));
  }
}
