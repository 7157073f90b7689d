/**
 * A final listing has every change. An earlier one may come from a replica that lags, but has what its own node has acknowledged
 * or listed. Entries are checked one by one, because a listing need not be a snapshot.
 */
import { groupBy } from '../../base/group-by.ts';
import { atNode } from '../../checker/anomalies/words.ts';
import { finalsBegin } from '../../checker/convergence/final-reads.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import type { Listing } from '../../history/watch.ts';
import { greatestBefore } from '../shared/given-numbers.ts';
import { unexcused } from '../shared/outside-faults.ts';
import { type Change, changeLog, showChange } from './changes.ts';
import type { WatchAnomalies } from './kinds.ts';
import { entryOf, isChange, isListing, isRevision } from './operations.ts';

export interface Directory {
  readonly operations: readonly Operation[];
  readonly finals: readonly Operation[];
  readonly changes: readonly Change[];
  /** The writes of unknown outcome that no change accounts for. */
  readonly pending: readonly Operation[];
}

export function checkListings(directory: Directory, history: History, anomalies: WatchAnomalies): void {
  const { operations, finals, changes } = directory;
  const mayBeDeleted = deletionsIn(directory);
  const lostFrom = missingFrom(changes, mayBeDeleted);
  const report = (kind: 'lost-change' | 'stale-listing', read: Operation, change: Change): void =>
    anomalies.add(kind, () => {
      const shown = entryIn(read, change.name);
      const has = shown ? `has "${change.name}" at revision ${shown.revision}` : `lacks "${change.name}"`;
      return {
        key: read.key,
        explanation: `The ${kind === 'lost-change' ? 'final ' : ''}listing of ${atNode(read)} ${has}, despite ${showChange(change)}.`,
        operations: [change.witness.id, read.id],
      };
    });
  for (const read of finals) for (const change of lostFrom(read)) report('lost-change', read, change);

  const end = finalsBegin(history, f => isChange({ f }));
  const earlier = operations.filter(
    ({ id, f, call }) => f !== 'watch' && call < end && !finals.some(read => read.id === id),
  );
  for (const own of groupBy(earlier, ({ node, process }) => node ?? process).values()) {
    const missedBy = missingFrom(changeLog(own).changes, mayBeDeleted);
    const attempts = own
      .filter(({ f, outcome, output }) => f === 'list-entries' && outcome === 'ok' && isListing(output))
      .map(operation => {
        const [missed] = missedBy(operation);
        return { operation, missed, isServed: !missed };
      });
    for (const { operation, missed } of unexcused(attempts, history.faults))
      if (missed) report('stale-listing', operation, missed);
  }
}

/** Whether a deletion at or after this change may have happened before the listing ended. */
type MayBeDeleted = (change: Change, read: Operation) => boolean;

function deletionsIn({ operations, changes, pending }: Directory): MayBeDeleted {
  const requests = operations.filter(({ f }) => f === 'delete-entry');
  const calls = new Map(requests.filter(({ output }) => isRevision(output)).map(({ output, call }) => [output, call]));
  const unacknowledged = groupBy(
    requests.filter(({ outcome }) => outcome === 'info'),
    request => entryOf(request).name,
  );
  const deletions = [
    // A deletion that only a watch revealed may belong to any request of unknown outcome.
    ...changes
      .filter(({ value }) => value === null)
      .map(({ name, revision }) => ({
        name,
        revision,
        call: calls.get(revision) ?? unacknowledged.get(name)?.[0]?.call ?? -1,
      })),
    ...pending
      .filter(({ f }) => f === 'delete-entry')
      .map(write => ({ name: entryOf(write).name, revision: Infinity, call: write.call })),
  ];
  const latest = latestByName(deletions, ({ call }) => call);
  return ({ name, revision, value }, read) =>
    value === null || (latest.get(name)?.(read.return)?.revision ?? 0) >= revision;
}

/** The returned function gives the latest change of each entry that was known before a listing began, and that it lacks. */
function missingFrom(changes: readonly Change[], mayBeDeleted: MayBeDeleted): (read: Operation) => readonly Change[] {
  const entries = [...latestByName(changes, ({ witness }) => witness.return).values()];
  return read =>
    entries
      .flatMap(latestBefore => latestBefore(read.call) ?? [])
      .filter(change => {
        const shown = entryIn(read, change.name);
        return shown ? shown.revision < change.revision : !mayBeDeleted(change, read);
      });
}

function latestByName<T extends Pick<Change, 'name' | 'revision'>>(
  items: readonly T[],
  since: (item: T) => number,
): ReadonlyMap<string, (event: number) => T | null> {
  const byName = groupBy(items, ({ name }) => name);
  return new Map(
    Array.from(byName, ([name, own]) => [name, greatestBefore(own, { since, size: each => each.revision })]),
  );
}

function entryIn({ output }: Operation, name: string): Listing[string] | undefined {
  return Object.hasOwn(output as Listing, name) ? (output as Listing)[name] : undefined;
}
