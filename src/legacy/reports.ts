/** Verdicts and reports with the arguments of 0.1.0, which had neither a diagnosis nor a title. */
import { sum } from '../base/sum.ts';
import { coverageOf } from '../check-catalogue/measure/coverage.ts';
import { type Diagnosis, diagnose } from '../diagnosis/diagnosis.ts';
import { historyFromEvents } from '../history/assemble.ts';
import { unknownHeader } from '../history/event.ts';
import type { Judgement } from '../check-runner/judging.ts';
import type { Verdict } from '../verdict/verdict.ts';
import type { Report as CurrentReport, LeftOut, ReportData, ReportFault } from '../report/data.ts';
import { historyReport as currentHistoryReport, type ReportSource } from '../report/report.ts';
import * as current from '../report/run-report/run-report.ts';
import { redactedReport } from '../orchestrator/write-report.ts';
import { textReport as currentTextReport, type TextReport } from '../report/terminal/terminal.ts';
import type { RunFacts as CurrentFacts } from '../run/facts.ts';
import { conclude as decide } from '../verdict/old-runs.ts';
import { diagnoseResults, upgradeResult } from '../journal/directories/upgrade/results.ts';
import { type OldVerdict, upgradeSkipped, upgradeVerdict } from '../journal/directories/upgrade/verdict-file.ts';
import { numeric, withBits, withNumericRecovery } from './histories.ts';
import { type OldDirectory, oldFacts, type RunFacts, wholeDirectory } from './runs.ts';

/** What an HTML report shows. */
export interface Report extends Omit<CurrentReport, 'data'> {
  readonly data: Omit<ReportData, 'faults' | 'run' | 'leftOut'> & {
    readonly faults: readonly (ReportFault & { readonly bit: boolean | null })[];
    readonly run: (Omit<NonNullable<ReportData['run']>, 'facts'> & { readonly facts: RunFacts }) | null;
    readonly leftOut: LeftOut & { readonly logLines: number };
  };
}

interface Checked extends Pick<ReportSource, 'history' | 'results'> {
  readonly verdict: OldVerdict;
}

interface RecordedRun extends Checked, Pick<current.RecordedRun, 'plan'> {
  readonly directory: OldDirectory;
  readonly facts: RunFacts;
}

type Judged = Pick<Judgement, 'results'> & Partial<Judgement>;

/** The verdict of a judgement. `facts` is null for a history that is checked without its run. */
export function conclude(judgement: Judged, facts: RunFacts | null): Verdict {
  const { results, header = unknownHeader, coverage = coverageOf(historyFromEvents(header, [])) } = judgement;
  const checked = { header, results, coverage, diagnosis: diagnosisOf(judgement) };
  if (!facts) return decide(checked, null);
  // The program itself decided when it had enough, so an early end does not imply a violation as it does with --bail.
  const { endedEarly: _, ...rest } = facts;
  return decide(checked, { ...rest, skipped: [] });
}

/** Reads a run directory. Errors: `NOT_A_RUN`, `NEWER_FORMAT`, and those of reading a history. */
export function readRun(directory: OldDirectory): RecordedRun & { readonly verdict: Verdict } {
  const run = current.readRun(wholeDirectory(directory));
  return { ...run, facts: oldFacts(run.facts), history: withBits(run.history) };
}

/** `planPath` appears in the command that repeats the run. */
export function runReport(run: RecordedRun, planPath: string): Report {
  const whole = { ...diagnosed(run), directory: wholeDirectory(run.directory), facts: currentFacts(run.facts) };
  return oldReport(redactedReport(whole, planPath));
}

/** The report of a history that was checked without its run. */
export function historyReport(source: Checked & Pick<ReportSource, 'title' | 'reproduce'>): Report {
  return oldReport(currentHistoryReport(diagnosed(source)));
}

/** Writes a report as one HTML file. Errors: `CANNOT_WRITE_REPORT`. */
export function writePage(path: string, { data, ...report }: Report): void {
  const run = data.run && { ...data.run, facts: currentFacts(data.run.facts) };
  current.writePage(path, { ...report, data: { ...data, run } });
}

/** The report for a terminal. */
export function textReport(
  report: Pick<TextReport, 'title' | 'closing' | 'colour'> & {
    readonly judgement: Judged;
    readonly verdict: OldVerdict;
  },
): string {
  const diagnosis = diagnosisOf(report.judgement);
  const judgement = { notes: [], truncated: null, operations: [], ...report.judgement, diagnosis };
  return currentTextReport({ width: 120, ...report, judgement, verdict: upgradeVerdict(report.verdict, diagnosis) });
}

/** Programs added and removed results, which was the only way to use a custom checker. A diagnosis may not match them. */
function diagnosisOf({ results, diagnosis, header = unknownHeader }: Judged): Diagnosis {
  const invalid = results.filter(({ validity }) => validity === 'invalid');
  const kept = diagnosis?.findings.filter(({ checker }) => invalid.some(result => result.checker === checker)) ?? [];
  const rest = invalid.filter(({ checker }) => !kept.some(finding => finding.checker === checker));
  const added = diagnoseResults(rest, header.workload).findings.filter(
    ({ signature }) => !kept.some(finding => finding.signature === signature),
  );
  return { findings: [...kept, ...added], unexplained: 0, errors: diagnosis?.errors ?? [] };
}

function diagnosed<C extends Checked>(checked: C): C & Pick<ReportSource, 'diagnosis' | 'verdict'> {
  const results = checked.results.map(upgradeResult);
  // A run that was read has its diagnosis, with the marks of its quarantine.
  const stored = (checked as Judged).diagnosis;
  const diagnosis = stored
    ? diagnosisOf({ results, diagnosis: stored, header: checked.history.header })
    : diagnose(checked.history, results);
  return { ...checked, results, diagnosis, verdict: upgradeVerdict(checked.verdict, diagnosis) };
}

function currentFacts(facts: RunFacts): CurrentFacts {
  return { ...facts, skipped: facts.skipped.map(upgradeSkipped) };
}

function oldReport({ data, ...report }: CurrentReport): Report {
  const faults = data.faults.map(({ effect, ...fault }) => ({
    ...fault,
    bit: fault.tookEffect,
    effect: effect && { ...effect, firstOk: numeric(effect.firstOk) },
  }));
  const run = data.run && { ...data.run, facts: oldFacts(data.run.facts) };
  const leftOut = { ...data.leftOut, logLines: sum(data.logs.map(log => log.leftOut?.count ?? 0)) };
  return { ...report, data: { ...withNumericRecovery(data), faults, run, leftOut } };
}
