/**
 * Begins the journal of an invocation, or continues that of an audit.
 */
import { join } from 'node:path';
import { conflict } from '../../base/errors.ts';
import type { CallResult } from '../../report/call/call.ts';
import { unfinishedRuns } from '../../report/journal/journal.ts';
import { recoveredEntry } from '../../report/journal/recovered.ts';
import type { JournalHeader } from '../../report/journal/schema.ts';
import { journalFiles, type StoredJournal } from '../../report/journal/stored.ts';
import { runDirectory } from '../../run/run-directory.ts';
import { onlyShard } from '../../session/episodes/draw.ts';
import { beginJournal, type JournalWriter, reopenJournal } from '../../session/journal/journal.ts';
import { judgeKilledRuns } from '../../session/journal/killed-runs.ts';
import { describeError } from '../failure.ts';

export interface JournalFlags {
  readonly out: string;
  readonly for?: number;
  readonly resumed?: StoredJournal;
}

export async function openJournal(header: Omit<JournalHeader, 'version'>, flags: JournalFlags): Promise<JournalWriter> {
  const { out, resumed } = flags;
  if (!resumed) return beginJournal(out, header);
  if (resumed.header.selection !== header.selection)
    throw conflict(
      'the configuration has changed since the audit began',
      'restore it, or omit --resume to start a new audit',
    );
  const journal = reopenJournal(resumed);
  await judgeKilledRuns(journal, error => process.stderr.write(`${describeError(error)}\n`), { isResumed: true });
  for (const start of unfinishedRuns(journal))
    journal.append(recoveredEntry(start, runDirectory(join(out, start.path))));
  journal.append({ type: 'resume', forMs: flags.for });
  return journal;
}

/** An audit that was rejected becomes the last invocation, so that `ordeal report` does not pass on the one before it. */
export function recordRejection({ startedAt, runs }: CallResult, out: string): void {
  if (journalFiles(out).length === 0) return;
  const journal = beginJournal(out, { startedAt, command: 'audit', shard: onlyShard });
  const nothing = { unanswered: [], planned: [], begun: [], violations: [], held: [], contradicted: [] };
  for (const { directory: path, ...result } of runs) {
    const counts = { nodes: 0, size: '', operations: 0, writes: 0 };
    journal.append({ type: 'run', role: 'skipped', end: 'not-started', path, result, ...counts, ...nothing });
  }
  journal.append({ type: 'end', interrupted: false, seconds: 0 });
}
