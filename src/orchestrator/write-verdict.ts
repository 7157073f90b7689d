/**
 * Writes `policy.json` before a run starts, and `verdict.json` when it has ended.
 */
import type { OrdealError } from '../base/errors.ts';
import { formatVersion } from '../base/format-version.ts';
import { orElse } from '../base/or-else.ts';
import { wallTime } from '../base/time.ts';
import type { Origin } from '../journal/execution.ts';
import type { Policy } from '../verdict/policy.ts';
import type { RunRecord } from '../verdict/record.ts';
import { decideRun, type Decision } from '../verdict/run.ts';
import type { Verdict } from '../verdict/verdict.ts';
import type { Judgement } from '../check-runner/judging.ts';
import type { StoredVerdict } from '../report/run-report/run-report.ts';
import type { RunFacts } from '../run/facts.ts';
import { makeOutput, type RunDirectory, writeJson } from '../run/run-directory.ts';
import { verdictRecord } from './verdict-record.ts';

export interface JudgedRun {
  readonly facts: RunFacts;
  readonly judgement: Judgement;
  readonly verdict: Verdict;
  /** The problems from which the verdict was decided. */
  readonly record?: RunRecord;
}

export function writePolicy({ path, policy: file }: RunDirectory, policy: Policy, origin?: Origin): void {
  makeOutput(path, () => writeJson(file, { version: formatVersion, ...policy, origin }));
}

/** `isCompact`: on one line, for the thousands of passing episodes of a nightly run. */
export function writeVerdict(path: string, { facts, record, ...judged }: JudgedRun, isCompact = false): void {
  writeJson(
    path,
    {
      version: formatVersion,
      ...verdictRecord(judged),
      facts,
      record,
      answered: record?.observations && {
        writes: record.observations.writes,
        unanswered: record.observations.unanswered,
      },
    },
    isCompact ? 0 : 2,
  );
}

/** For a run without a history to check. A report would otherwise take it for a killed one. */
export function decideWithoutHistory(
  record: RunRecord,
  {
    directory,
    policy,
    error,
  }: { readonly directory: RunDirectory | null; readonly policy: Policy; readonly error?: Error },
): Decision {
  const decision = decideRun(record, policy);
  const { code = null, hint = null } = (error ?? {}) as Partial<OrdealError>;
  const stored: StoredVerdict = {
    ...decision.verdict,
    ...(error && { error: { code, message: error.message, hint } }),
    facts: { errors: [], crashed: null, interrupted: record.end === 'interrupted', skipped: [] },
    history: { operations: 0, durationMs: 0, startedAt: wallTime() },
    diagnosis: { findings: [], unexplained: 0, errors: [] },
    results: [],
  };
  // The disk may be full. The command still exits with the right code.
  if (directory) orElse(() => writeJson(directory.verdict, { version: formatVersion, ...stored, record }), undefined);
  return decision;
}
