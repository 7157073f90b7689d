/**
 * Reads the entries of journals as the facts that `outcome` decides on, and groups the shards of a job.
 */
import { join } from 'node:path';
import { groupBy } from '../../base/group-by.ts';
import type { JournalFacts } from '../../outcome/journal/journal.ts';
import { type EntryOf, entriesOfType, type Journal } from './schema.ts';

export interface PlacedExecution extends EntryOf<'run'> {
  readonly directory: string | null;
  readonly isBeforeResume: boolean;
}

export interface Facts extends JournalFacts<PlacedExecution> {
  readonly audits: readonly EntryOf<'audit'>[];
}

export function factsOf(journal: Journal): Facts {
  const { out, header, entries } = journal;
  const resumedAt = entries.findLastIndex(({ type }) => type === 'resume');
  return {
    shard: header.shard,
    executions: entries.flatMap((entry, at) =>
      entry.type === 'run'
        ? [
            {
              ...entry,
              directory: entry.isRemoved ? null : entry.path && join(out, entry.path),
              isBeforeResume: at < resumedAt,
            },
          ]
        : [],
    ),
    // A resumed audit surveys its system again.
    audits: [...new Map(entriesOfType(journal, 'audit').map(audit => [audit.name, audit])).values()],
    state: stateOf(journal),
  };
}

export function stateOf({ entries }: Journal): Facts['state'] {
  const last = entries.findLast(({ type }) => type === 'end' || type === 'resume');
  return last?.type !== 'end' ? 'open' : last.interrupted ? 'interrupted' : 'ended';
}

export function lastActivity({ header, entries }: Journal): string {
  return entries.at(-1)?.at ?? header.startedAt;
}

/** The runs that are under way, or were killed. */
export function unfinishedRuns(journal: Journal): readonly EntryOf<'start'>[] {
  const finished = new Set(entriesOfType(journal, 'run').map(({ path }) => path));
  return entriesOfType(journal, 'start').filter(({ path }) => !finished.has(path));
}

/** Each job in order of time. A shard that runs again after it has ended begins the next job with that seed. */
export function jobsOf<J extends Journal>(journals: readonly J[]): readonly (readonly J[])[] {
  const inOrder = journals.toSorted((one, other) => one.header.startedAt.localeCompare(other.header.startedAt));
  const alike = groupBy(inOrder, ({ header }) =>
    header.shard.count === 1 ? header : JSON.stringify([header.seed, header.shard.count, header.selection]),
  );
  return [...alike.values()].flatMap(same => {
    const jobs: J[][] = [];
    for (const journal of same) {
      const hasEnded = (other: J): boolean =>
        other.header.shard.index === journal.header.shard.index && stateOf(other) === 'ended';
      const current = jobs.at(-1);
      if (current && !current.some(hasEnded)) current.push(journal);
      else jobs.push([journal]);
    }
    return jobs;
  });
}
