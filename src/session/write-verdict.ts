/**
 * Writes `verdict.json`: what a run came to, or why it did not start.
 */
import { exitCode, type OrdealError } from '../base/errors.ts';
import { nanosPerMs, wallTime } from '../base/time.ts';
import type { Verdict } from '../gate/verdict.ts';
import type { Judgement } from '../judge/judging.ts';
import { withoutWitness } from '../report/report.ts';
import type { StoredVerdict } from '../report/run-report/run-report.ts';
import type { RunFacts } from '../run/run.ts';
import { type RunDirectory, writeJson } from '../run/run-directory.ts';

export interface JudgedRun {
  readonly facts: RunFacts;
  readonly judgement: Judgement;
  readonly verdict: Verdict;
}

export function writeVerdict(path: string, { facts, ...judged }: JudgedRun): void {
  const stored: StoredVerdict = { ...verdictRecord(judged), facts };
  writeJson(path, stored);
}

/** What is known of a history, as plain data. */
export function verdictRecord({ judgement, verdict }: Omit<JudgedRun, 'facts'>): Omit<StoredVerdict, 'facts'> {
  const { operationCount, duration, phases, header, truncated, notes } = judgement;
  const begin = phases.find(({ name }) => name === 'main')?.time ?? 0;
  return {
    ...verdict,
    history: {
      operations: operationCount,
      durationMs: (duration - begin) / nanosPerMs,
      startedAt: header.startedAt,
      ...(truncated === null ? {} : { truncated }),
      ...(notes.length === 0 ? {} : { notes }),
    },
    diagnosis: judgement.diagnosis,
    results: judgement.results.map(withoutWitness),
  };
}

/** The verdict of a run that ended before its clients began; without it, a report would take the run for a killed one. */
export function writeFailedStart(directory: RunDirectory, error: Error): void {
  const { code = null, hint = null, exit = exitCode.software } = error as Partial<OrdealError>;
  writeWithoutHistory(directory, {
    verdict: 'error',
    exit,
    title: 'The run could not start',
    reasons: [`could not start: ${error.message}`, ...(hint === null ? [] : [`hint: ${hint}`])],
    error: { code, message: error.message, hint },
  });
}

export function writeWithoutHistory(directory: RunDirectory, verdict: Verdict & Pick<StoredVerdict, 'error'>): void {
  const stored: StoredVerdict = {
    ...verdict,
    facts: { errors: [], crashed: null, interrupted: verdict.exit === exitCode.interrupted, skipped: [] },
    history: { operations: 0, durationMs: 0, startedAt: wallTime() },
    diagnosis: { findings: [], unexplained: 0, errors: [] },
    results: [],
  };
  try {
    writeJson(directory.verdict, stored);
  } catch {
    // The disk may be full. The call itself ends with the right code.
  }
}
