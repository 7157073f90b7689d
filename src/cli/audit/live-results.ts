/**
 * Keeps the page and the records of a running audit up to date, and announces new findings.
 */
import { formatVersion } from '../../base/format-version.ts';
import { reasonOf } from '../../base/host-error.ts';
import { systemClock } from '../../base/time.ts';
import { findingKey } from '../../journal/findings.ts';
import { latestAudits } from '../../report/audit/merge.ts';
import { auditRecordsOf } from '../../report/audit/record.ts';
import type { AuditReport } from '../../report/audit/schema.ts';
import type { StoredAudit } from '../../journal/audit-schema.ts';
import { auditFile, auditPage } from '../../journal/directories/audit-files.ts';
import { findingInWords } from '../../report/audit/words.ts';
import type { Journal } from '../../journal/schema.ts';
import { writeIndex } from '../../report/many-runs/many-runs.ts';
import { type RunDetails, readRunDetails } from '../../report/many-runs/read-run.ts';
import { type RunDirectory, writeJson } from '../../run/run-directory.ts';
import type { WorkContext } from '../run/work.ts';
import type { ShownPool } from '../shown-pool.ts';

/** The clients wait during an update, so the pause after it is this many times as long as it took. */
const pauseFactor = 50;

export class LiveResults {
  records: readonly AuditReport[] = [];
  private readonly context: WorkContext;
  private readonly shown: ShownPool;
  private readonly clock = systemClock();
  private readonly runs = new Map<string, RunDetails>();
  private readonly announced = new Set<string>();
  private dueAt = 0;

  constructor(context: WorkContext, shown: ShownPool) {
    this.context = context;
    this.shown = shown;
  }

  updateIfDue(): void {
    // The first result is worth an update at any price.
    if (this.clock.now() >= this.dueAt || this.records.some(({ episodes }) => episodes === 0)) this.update();
  }

  update(): void {
    this.save();
    for (const { name, findings } of this.records) {
      for (const finding of findings) {
        const key = `${finding.status} ${findingKey({ ...finding, system: name, isAudit: true })}`;
        if (!this.announced.has(key))
          this.shown.write(`found on ${name}: ${findingInWords(finding)}\n`, this.context.stream);
        this.announced.add(key);
      }
    }
  }

  /** Announces nothing. */
  save(): void {
    const began = this.clock.now();
    this.records = latestAudits(saveRecords(this.context.journal, this.shown.notice));
    try {
      this.writePage();
    } catch (error) {
      this.shown.notice(`the audit page could not be updated: ${reasonOf(error)}`);
    }
    this.dueAt = began + pauseFactor * (this.clock.now() - began);
  }

  private writePage(): void {
    const { journal } = this.context;
    const path = auditPage(journal.out);
    const details = (directory: RunDirectory): RunDetails => {
      const known = this.runs.get(directory.path) ?? readRunDetails(directory);
      this.runs.set(directory.path, known);
      return known;
    };
    writeIndex({ journals: [journal], details, audits: this.records, path, isOneInvocation: true });
  }
}

/** The files are for `--baseline` and for other programs. Reports derive the records from the journal. */
export function saveRecords(journal: Journal, onNotice: (sentence: string) => void): readonly StoredAudit[] {
  const records = auditRecordsOf(journal);
  try {
    for (const { out, ...record } of records)
      if (record.seconds > 0) writeJson(auditFile(out, record), { version: formatVersion, ...record });
  } catch (error) {
    onNotice(`the audit could not be saved: ${reasonOf(error)}`);
  }
  return records;
}
