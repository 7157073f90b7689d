/**
 * Regression plans: a folder, kept under version control, with a plan for each finding that was ever the gravest of a run. They run before anything else.
 *
 * A plan runs until it fails, or until so many runs were clean that its failure is called fixed; from then on it runs once in each call. Its file
 * has the counts, so several calls add up.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join, parse } from 'node:path';
import { OrdealError } from '../base/errors.ts';
import { exitOf, reasonOf } from '../base/host-error.ts';
import { loadPlan, portable } from '../config/plan/load-plan.ts';
import { planRun } from '../config/plan/plan-run.ts';
import type { Obligation } from '../journal/obligations/obligation.ts';
import type { KnownFailure, PlannedRun } from '../run/plan.ts';
import { writeJson } from '../run/run-directory.ts';
import { repeat, type RepeatOptions } from './pool/repeat.ts';
import { cleanRunsNeeded, isFixed } from '../verdict/fixed.ts';

export interface Regression {
  readonly file: string;
  /** Of its runs in a call. */
  readonly name: string;
  readonly planned: PlannedRun;
  readonly failure: KnownFailure;
}

/**
 * In the order in which they run: those that are not fixed, then the quick ones, then the old ones. None if there is no such folder.
 * Errors: `CANNOT_READ_CONFIGURATION`, `MALFORMED_PLAN`, and those of a plan.
 */
export async function loadRegressions(
  folder: string,
  plan: (file: string) => Promise<PlannedRun> = file => planRun({ plan: file }),
): Promise<readonly Regression[]> {
  const files = filesIn(folder).filter(name => name.endsWith('.json'));
  const all = await Promise.all(
    files.toSorted().map(async name => regressionOf(join(folder, name), await plan(join(folder, name)))),
  );
  return all.toSorted(
    (left, right) =>
      Number(isFixed(left.failure)) - Number(isFixed(right.failure)) ||
      left.planned.plan.timeLimitMs - right.planned.plan.timeLimitMs ||
      left.failure.foundOn.localeCompare(right.failure.foundOn),
  );
}

function filesIn(folder: string): readonly string[] {
  try {
    return existsSync(folder) ? readdirSync(folder) : [];
  } catch (error) {
    throw new OrdealError(`cannot read the regression plans in ${folder}: ${reasonOf(error)}`, {
      code: 'CANNOT_READ_CONFIGURATION',
      hint: 'name a folder: --regressions test/regressions',
      exit: exitOf(error),
    });
  }
}

function regressionOf(file: string, planned: PlannedRun): Regression {
  const { failure } = planned.plan;
  if (failure) return { file, name: `regression ${parse(file).name}`, planned, failure };
  throw new OrdealError('this plan does not record a finding', {
    code: 'MALFORMED_PLAN',
    place: { file, key: 'failure' },
    hint: 'generate it with: ordeal minimise RUN --regressions FOLDER',
  });
}

/** It must run at least once, and as often as it takes to call it fixed, as far as its share of the time allows. */
export function obligationOf({ name, failure, planned }: Regression, shareMs = Infinity): Obligation {
  const fitting = Math.floor(shareMs / planned.plan.timeLimitMs);
  const runs = Math.max(1, Math.min(fitting, cleanRunsNeeded(failure) - failure.clean));
  return { kind: 'regression', name, subject: failure.signature, isNamed: true, runs };
}

/** Runs the plan until it fails. Returns what is known afterwards, and writes that to the file. */
export async function retry(
  { file, name, planned, failure: before }: Regression,
  options: Pick<RepeatOptions, 'pool' | 'atMost' | 'timeIsUp' | 'onOutcome'> & {
    /** Called when the file cannot be written, which changes no verdict. */
    readonly onNotice?: (sentence: string) => void;
  },
): Promise<KnownFailure> {
  const each = { name, planned, expect: null, sameHistoryAs: null, purpose: { role: 'regression' } } as const;
  const { failed, passed } = await repeat(each, {
    ...options,
    signature: before.signature,
    isEnough: (counts, { blocking, end }) => counts.failed > 0 || blocking.length > 0 || end === 'not-started',
  });
  const wasFixed = isFixed(before);
  if (failed === 0 && (wasFixed || passed === 0)) return before;
  // Runs of a version without the bug say nothing about its rate.
  const runs = before.runs + failed + passed + (wasFixed ? 0 : before.clean);
  const failure =
    failed === 0
      ? { ...before, clean: before.clean + passed }
      : { ...before, failed: before.failed + failed, runs, clean: 0 };
  try {
    writeJson(file, portable({ ...loadPlan({ plan: file }), failure }));
  } catch (error) {
    options.onNotice?.(`the counts in ${file} could not be updated: ${reasonOf(error)}`);
  }
  return failure;
}
