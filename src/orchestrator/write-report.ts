/**
 * Writes the verdict of a run, its report and its summary into the run directory. When they cannot be written, because the
 * disk is full, the verdict stands.
 */
import { existsSync } from 'node:fs';
import { reasonOf } from '../base/host-error.ts';
import { hide } from '../base/secrets/secrets.ts';
import { shownPath } from '../base/shown-path.ts';
import { findingPlan } from '../journal/finding-plan.ts';
import type { Report } from '../report/data.ts';
import { writeWhole } from '../report/page/page.ts';
import { runFiles } from '../report/run-report/run-files.ts';
import { type RecordedRun, readRun, runReport, writePage } from '../report/run-report/run-report.ts';
import { withoutPassword } from '../run/password.ts';
import { type RunDirectory, removeRecordings } from '../run/run-directory.ts';
import { type JudgedRun, writeVerdict } from './write-verdict.ts';

/** Returns null, or why there is no report. `isBrief`: only the plan and the verdict are kept. */
export function writeReport(directory: RunDirectory, judged: JudgedRun, isBrief = false): string | null {
  try {
    if (isBrief) removeRecordings(directory);
    writeVerdict(directory.verdict, judged, isBrief);
    if (isBrief) return 'the run passed, and only failures are saved';
    writeReportFiles(directory, redactedReport(readRun(directory), hide(shownPath(findingPlan(directory, null)))));
    return null;
  } catch (error) {
    return `${reasonOf(error)}${existsSync(directory.verdict) ? '' : '; verdict.json is missing too'}`;
  }
}

/** The report of a run, without the literal password that its plan may hold. */
export function redactedReport(run: RecordedRun, planPath: string): Report {
  return runReport({ ...run, plan: withoutPassword(run.plan) }, planPath);
}

export function writeReportFiles(directory: RunDirectory, report: Report): void {
  writePage(directory.report, { ...report, data: { ...report.data, files: runFiles(directory, report.data) } });
  writeWhole(directory.summary, report.data.markdown);
}
