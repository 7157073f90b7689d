/**
 * A feed that delivers at least once, in order for each entry. It may repeat any event and interleave entries freely. But the first
 * delivery of a change must follow that of all earlier changes of its entry, and precede any progress notice that covers it.
 *
 * A response cannot be checked alone, since `from` says only how far one entry has got. So a stream is followed while each poll
 * continues the last. After a failed poll the client may have reopened it, and owes only the changes since `from`.
 */
import { countWhile } from '../../base/bisect.ts';
import type { Operation } from '../../history/operation.ts';
import { isEvent, positionAfter } from '../../history/watch.ts';
import { type Batch, batchesIn, missed, reporterFor } from './batches.ts';
import { type ChangeLog, showChange } from './changes.ts';
import type { WatchAnomalies } from './kinds.ts';
import { showEntry } from './operations.ts';

interface Stream {
  /** Identifies the request that continues it. */
  place: string;
  /** No change before this revision is owed. */
  floor: number;
  /** By entry, one past its highest delivered revision. */
  readonly positions: Map<string, number>;
}

export function checkRedelivery(operations: readonly Operation[], log: ChangeLog, anomalies: WatchAnomalies): void {
  const clients = new Map<number, Map<number, Stream>>();
  for (const operation of operations) {
    if (operation.outcome !== 'ok') clients.delete(operation.process);
    for (const batch of batchesIn([operation])) {
      const { start, from, name, messages } = batch;
      const placeAt = (position: number): string => JSON.stringify([start, position, name]);
      const streams = clients.get(operation.process) ?? new Map<number, Stream>();
      const known = streams.get(batch.stream);
      const stream: Stream = known?.place === placeAt(from) ? known : { place: '', floor: from, positions: new Map() };
      stream.place = placeAt(positionAfter(from, messages));
      clients.set(operation.process, streams.set(batch.stream, stream));
      follow(stream, { batch, log }, anomalies);
    }
  }
}

function follow(
  stream: Stream,
  { batch, log }: { readonly batch: Batch; readonly log: ChangeLog },
  anomalies: WatchAnomalies,
): void {
  const report = reporterFor(batch, anomalies);
  const isWatched = (name: string): boolean => batch.name === undefined || name === batch.name;
  const positionOf = (name: string): number => Math.max(stream.floor, stream.positions.get(name) ?? 0);
  const countBefore = (revision: number): number =>
    countWhile(log.changes.length, at => log.changes[at]!.revision < revision);
  for (const message of batch.messages) {
    if (isEvent(message)) {
      const { name, revision } = message;
      const due = log.next(positionOf(name), name);
      const delivered = (): string => `delivered ${showEntry(message)} at revision ${revision}`;
      if (!isWatched(name)) report('unwatched-event', delivered());
      else if (due && due.revision < revision)
        report(missed(due), `${delivered()} without delivering ${showChange(due)}`, due);
      stream.positions.set(name, Math.max(positionOf(name), revision + 1));
    } else if ('progress' in message) {
      const covered = log.changes.slice(countBefore(stream.floor), countBefore(message.progress + 1));
      const due = covered.find(({ name, revision }) => isWatched(name) && revision >= positionOf(name));
      if (due)
        report(
          'early-progress',
          `reported progress up to revision ${message.progress} before delivering ${showChange(due)}`,
          due,
        );
      stream.floor = Math.max(stream.floor, message.progress + 1);
    } else if (message.compacted <= batch.start) {
      report(
        'wrong-compaction',
        `was cancelled because revisions before ${message.compacted} are compacted, but it needed none of them`,
      );
    }
  }
}
