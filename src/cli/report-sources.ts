/**
 * What `ordeal report` reads: the runs and journals under the given paths, or those of the last invocation.
 */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { exitCode } from '../base/errors.ts';
import { orElse } from '../base/or-else.ts';
import { isTrial } from '../outcome/journal/execution.ts';
import type { SuiteProblem } from '../outcome/suite.ts';
import { auditRecordsOf } from '../report/audit/record.ts';
import type { StoredAudit } from '../report/audit/schema.ts';
import { readAudits } from '../report/audit/stored.ts';
import { jobsOf, lastActivity, stateOf, unfinishedRuns } from '../report/journal/journal.ts';
import { shownDirectories } from '../report/journal/merged-runs.ts';
import { recoveredEntry } from '../report/journal/recovered.ts';
import { entriesOfType } from '../report/journal/schema.ts';
import {
  journalFiles,
  journalsFolder,
  latestJournalFile,
  readJournal,
  type StoredJournal,
} from '../report/journal/stored.ts';
import { findRecords, findRuns, findShardRecords } from '../report/many-runs/find-runs.ts';
import { startInName } from '../report/many-runs/read-files.ts';
import { readOutcome } from '../report/stored-outcome.ts';
import { runDirectory } from '../run/run-directory.ts';
import { describeError } from './failure.ts';

export interface Sources {
  readonly runs: readonly string[];
  readonly journals: readonly StoredJournal[];
  readonly audits: readonly StoredAudit[];
  readonly shardRecords: readonly string[];
  /** Journals that cannot be read. */
  readonly problems: readonly SuiteProblem[];
  readonly isOneInvocation: boolean;
}

export async function sourcesIn(paths: readonly string[]): Promise<Sources> {
  const named = findRecords(paths, name => name === journalsFolder).map(dirname);
  const found = findRuns(paths, { mayBeNone: named.length > 0 });
  const outs = new Map([...named, ...found.map(run => join(run, '..', '..'))].map(out => [realpathSync(out), out]));
  const { journals: all, problems } = readJournals([...outs.values()].flatMap(out => journalFiles(out)));
  const chosen = new Set(found.map(run => resolve(run)));
  const isChosen = (path: string): boolean => chosen.has(resolve(path));
  // One that ended before its first run matters only until the next invocation, or if a probe found something.
  const isNamed = (journal: StoredJournal): boolean =>
    named.some(each => resolve(each) === resolve(journal.out)) &&
    (latestJournalFile(journal.out) === journal.file || shownDirectories(journal).length > 0);
  // A journal whose runs were all deleted is history.
  const journals = await Promise.all(
    all.filter(each => (ownRuns(each).length === 0 ? isNamed(each) : ownRuns(each).some(isChosen))).map(recovered),
  );
  const whole = journals.filter(each => ownRuns(each).every(path => isChosen(path) || !existsSync(path)));
  const trials = whole.flatMap(shownDirectories).filter(path => !isChosen(path));
  return {
    runs: [...(journals.length + problems.length === 0 ? findRuns(paths) : found), ...trials],
    audits: [...readAudits(paths, warn), ...whole.flatMap(auditRecordsOf)],
    ...{ journals, problems, shardRecords: findShardRecords(paths), isOneInvocation: false },
  };
}

/** With the other shards of its job in the same directory. Null if it was a single run, which is `latest`. */
export async function lastInvocation(out: string): Promise<Sources | null> {
  const file = latestJournalFile(out);
  const latest = orElse(() => realpathSync(join(out, 'latest')), '');
  const {
    journals: [last],
    problems,
  } = readJournals(file === undefined ? [] : [file]);
  if (!last && problems.length > 0) return await sourcesIn([out]);
  // The API and earlier releases write no journal.
  if (!last || (startInName(latest) ?? '') > lastActivity(last)) return await episodesBeside(latest, out);
  if (last.header.isSingle && ownRuns(last).length > 0 && problems.length === 0) return null;
  const others = last.header.shard.count === 1 ? [] : journalFiles(out).filter(each => each !== file);
  const job = jobsOf([last, ...readJournals(others).journals]).find(each => each.includes(last)) ?? [];
  const journals = await Promise.all(job.map(recovered));
  return {
    ...{ runs: journals.flatMap(shownDirectories), journals, audits: journals.flatMap(auditRecordsOf) },
    ...{ problems, shardRecords: [], isOneInvocation: true },
  };
}

/** The episodes of an invocation without a journal share the beginning of their seeds. */
async function episodesBeside(latest: string, out: string): Promise<Sources | null> {
  const seedOf = (path: string): string | undefined => {
    const { plan } = readOutcome(runDirectory(path));
    return plan?.episode === undefined ? undefined : plan.seed.replace(/-\d+$/, '');
  };
  const seed = latest === '' ? undefined : seedOf(latest);
  if (seed === undefined) return null;
  const { runs, audits } = await sourcesIn([out]);
  return {
    ...{ runs: runs.filter(run => seedOf(run) === seed), audits: audits.filter(audit => audit.seed === seed) },
    ...{ journals: [], problems: [], shardRecords: [], isOneInvocation: true },
  };
}

function readJournals(files: readonly string[]): Pick<Sources, 'journals' | 'problems'> {
  const problems: SuiteProblem[] = [];
  const read = (file: string): StoredJournal | null =>
    readJournal(file, reason =>
      problems.push({ name: basename(file), title: 'Unreadable journal', reason, exit: exitCode.usage }),
    );
  return { journals: files.flatMap(file => read(file) ?? []), problems };
}

function ownRuns(journal: StoredJournal): readonly string[] {
  return [...entriesOfType(journal, 'run'), ...unfinishedRuns(journal)].flatMap(each =>
    each.path === null || isTrial(each) ? [] : [join(journal.out, each.path)],
  );
}

/** With the runs that were under way when it was killed. */
async function recovered(journal: StoredJournal): Promise<StoredJournal> {
  const unfinished = unfinishedRuns(journal);
  if (unfinished.length === 0 || stateOf(journal) !== 'open') return journal;
  const { writerState } = await import('../session/journal/journal.ts');
  if ((await writerState(journal)) === 'alive') return journal;
  // Loads faults and systems, which no other report needs.
  const { judgeKilledRuns } = await import('../session/journal/killed-runs.ts');
  await judgeKilledRuns(journal, error => warn(describeError(error)));
  const entries = unfinished.map(start => recoveredEntry(start, runDirectory(join(journal.out, start.path))));
  return { ...journal, entries: [...journal.entries, ...entries] };
}

function warn(problem: string): void {
  process.stderr.write(`${problem}\n`);
}
