/**
 * Writes the journal of an invocation. If the disk fails, the entries in memory still decide the command, and the file stays without an end.
 */
import { createHash } from 'node:crypto';
import { appendFileSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { formatVersion } from '../../base/format-version.ts';
import { orElse } from '../../base/or-else.ts';
import { hideInOwnWords } from '../../base/secrets/secrets.ts';
import { type Clock, nanosPerMs, systemClock, wallTime } from '../../base/time.ts';
import type { Entry, JournalHeader, Unstamped } from '../../report/journal/schema.ts';
import { journalsFolder, latestPointer, type StoredJournal } from '../../report/journal/stored.ts';
import { makeFolder } from '../../run/make-folder.ts';
import { ownerOf, ownerState } from '../../runtime/processes/owner.ts';

export function beginJournal(out: string, fields: Omit<JournalHeader, 'version'>): JournalWriter {
  const header = { version: formatVersion, ...fields };
  // Shards on several machines may write to one directory.
  const digest = createHash('sha256')
    .update(JSON.stringify([header, ownerOf(process.pid)]))
    .digest('hex');
  const file = join(
    out,
    journalsFolder,
    `${header.startedAt.replace(/\D/g, '')}-${header.command}-${digest.slice(0, 8)}.jsonl`,
  );
  return new JournalWriter({ out, file, header, entries: [] }, () => {
    makeFolder(dirname(file));
    writeFileSync(file, lineOf(header));
  });
}

export function reopenJournal(journal: StoredJournal): JournalWriter {
  return new JournalWriter(journal, () => truncateSync(journal.file, readFileSync(journal.file).lastIndexOf('\n') + 1));
}

/** Whether the process that writes an open journal lives. */
export function writerState({ file }: StoredJournal): ReturnType<typeof ownerState> {
  return ownerState(orElse(() => readFileSync(ownerFile(file), 'utf8'), ''));
}

export class JournalWriter implements StoredJournal {
  readonly out: string;
  readonly file: string;
  readonly header: JournalHeader;
  readonly entries: Entry[];
  private readonly earlierMs: number;
  private budget: Clock | null = null;
  private isBroken = false;

  constructor({ out, file, header, entries }: StoredJournal, prepare: () => void) {
    this.out = out;
    this.file = file;
    this.header = header;
    this.entries = [...entries];
    this.earlierMs = entries.at(-1)?.spentMs ?? 0;
    this.write(() => {
      prepare();
      writeFileSync(ownerFile(file), ownerOf(process.pid));
      writeFileSync(latestPointer(out), `${basename(file)}\n`);
    });
  }

  /** From now on, time counts towards `--for`. */
  startBudget(): void {
    this.budget = systemClock();
  }

  spentMs(): number {
    return this.earlierMs + Math.round((this.budget?.now() ?? 0) / nanosPerMs);
  }

  pathOf(directory: string): string {
    return relative(this.out, directory).replaceAll('\\', '/');
  }

  append(fields: Unstamped): void {
    const entry = { ...fields, at: wallTime(), spentMs: this.spentMs() };
    this.entries.push(entry);
    this.write(() => {
      appendFileSync(this.file, lineOf(entry));
      if (entry.type === 'end') rmSync(ownerFile(this.file), { force: true });
    });
  }

  /** Nothing is written after a failure, because a journal with a hole would look complete. */
  private write(action: () => void): void {
    try {
      if (!this.isBroken) action();
    } catch {
      this.isBroken = true;
    }
  }
}

function ownerFile(file: string): string {
  return `${file}.owner`;
}

function lineOf(value: object): string {
  return `${JSON.stringify(hideInOwnWords(value))}\n`;
}
