/**
 * Runs one plan again and again, several times at once, and counts how often it shows a finding.
 */
import { nodeDied } from '../../checker/violations.ts';
import { isNew } from '../../gate/quarantine.ts';
import type { RecordedRun } from '../../report/run-report/run-report.ts';
import type { KnownFailure } from '../../run/plan.ts';
import type { CaseOutcome, PlannedCase } from '../cases.ts';
import type { Pool } from './pool.ts';

export interface Counts {
  /** Runs that showed the finding. */
  readonly failed: number;
  /** Runs that passed without it. */
  readonly passed: number;
  /** All that have ended, also those that failed in another way or came to no verdict. */
  readonly runs: number;
}

export interface RepeatOptions {
  readonly pool: Pool;
  readonly signature: string;
  readonly atMost: number;
  /** Asked after each run. Then no more runs begin, but those under way are counted. */
  readonly isEnough: (counts: Counts, last: CaseOutcome) => boolean;
  readonly timeIsUp: AbortSignal;
  readonly onOutcome: (outcome: CaseOutcome) => void;
}

export async function repeat(each: PlannedCase, options: RepeatOptions): Promise<Counts> {
  const { pool, signature, atMost, isEnough, timeIsUp, onOutcome } = options;
  const enough = new AbortController();
  const unwanted = AbortSignal.any([enough.signal, timeIsUp]);
  const counts = { failed: 0, passed: 0, runs: 0 };
  const once = async (): Promise<void> => {
    const outcome = await pool.run(each, unwanted);
    if (outcome === null) return;
    onOutcome(outcome);
    if (outcome.got === 'interrupted') return;
    counts.runs++;
    if (shows(outcome, signature)) counts.failed++;
    else if (outcome.got === 'pass') counts.passed++;
    if (isEnough(counts, outcome)) enough.abort();
  };
  await Promise.all(Array.from({ length: atMost }, once));
  return counts;
}

/** Also when the finding is quarantined, so that it does not fail the run. */
export function shows(outcome: CaseOutcome, signature: string): boolean {
  const known = outcome.run?.judgement.diagnosis.findings.filter(finding => !isNew(finding)) ?? [];
  return [...failuresIn(outcome), ...known].some(found => found.signature === signature);
}

type Found = Pick<KnownFailure, 'signature' | 'title'>;

export function failuresIn({ got, run, plan }: CaseOutcome): readonly Found[] {
  return got === 'fail' && run ? failuresOf({ diagnosis: run.judgement.diagnosis, facts: run.facts, plan }) : [];
}

type FailedRun = Pick<RecordedRun, 'diagnosis' | 'facts' | 'plan'>;

/** The findings that have failed a run, the gravest first. */
export function failuresOf({ diagnosis, facts, plan }: FailedRun): readonly Found[] {
  const found = diagnosis.findings.filter(isNew).map(({ signature, title }) => ({ signature, title }));
  const died = { signature: `${nodeDied.name}:${plan.workload}`, title: nodeDied.title };
  return facts.crashed === null ? found : [...found, died];
}
