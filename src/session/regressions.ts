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
import { orElse } from '../base/or-else.ts';
import { shownPath } from '../base/shown-path.ts';
import { wallTime } from '../base/time.ts';
import { loadPlan, portable } from '../config/plan/load-plan.ts';
import { planRun } from '../config/plan/plan-run.ts';
import { signaturesOf } from '../diagnosis/signature.ts';
import { makeFolder } from '../run/make-folder.ts';
import { describeSystem, type KnownFailure, type Plan, type PlannedRun } from '../run/plan.ts';
import { writeJson } from '../run/run-directory.ts';
import { storedPlan } from '../run/saved-password.ts';
import type { CaseOutcome } from './cases.ts';
import { repeat, type RepeatOptions } from './pool/repeat.ts';
import { cleanRunsNeeded, isFixed } from '../outcome/fixed.ts';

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
export async function loadRegressions(folder: string): Promise<readonly Regression[]> {
  const files = filesIn(folder).filter(name => name.endsWith('.json'));
  const all = await Promise.all(files.toSorted().map(name => load(join(folder, name))));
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

async function load(file: string): Promise<Regression> {
  const planned = await planRun({ plan: file });
  const { failure } = planned.plan;
  if (failure) return { file, name: `regression ${parse(file).name}`, planned, failure };
  throw new OrdealError('this plan does not record a finding', {
    code: 'MALFORMED_PLAN',
    place: { file, key: 'failure' },
    hint: 'generate it with: ordeal minimise RUN --regressions FOLDER',
  });
}

/** Runs the plan at least once, and at most as often as it takes to call it fixed. Returns what is known afterwards, and writes that to the file. */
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
    atMost: Math.min(options.atMost, Math.max(1, cleanRunsNeeded(before) - before.clean)),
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

/** As `keepFailure`. Returns a line that says where the new plan is or why there is none, since the verdict does not depend on it. */
export function keepAndTell(folder: string, outcome: CaseOutcome): string {
  try {
    const file = keepFailure(folder, outcome);
    return file === null ? '' : `a new regression plan: ${shownPath(file)}\n`;
  } catch (error) {
    return `no regression plan could be saved in ${folder}: ${reasonOf(error)}; choose another folder with --regressions\n`;
  }
}

/** Keeps the plan of a run for its gravest finding, unless that has one which is not fixed. Returns the new file, or null. */
export function keepFailure(folder: string, outcome: CaseOutcome): string | null {
  const [found] = outcome.blocking;
  if (!found || outcome.asExpected || signaturesOf(found).includes(outcome.plan.failure?.signature ?? '')) return null;
  const { signature, title } = found;
  const failure = { signature, title, failed: 1, runs: 1, clean: 0, foundOn: wallTime().slice(0, 'yyyy-mm-dd'.length) };
  const plan = { ...outcome.plan, failure };
  return existsSync(fileOf(folder, plan)) ? null : keepPlan(folder, plan);
}

type FailingPlan = Plan & { readonly failure: KnownFailure };

/** Replaces the plan for the same finding on the same system unless that is fixed, but keeps the day on which it was found. Returns the file. */
export function keepPlan(folder: string, failing: FailingPlan): string {
  const { episode: _, ...plan } = failing;
  const file = fileOf(folder, plan);
  const { foundOn } = failureIn(file) ?? plan.failure;
  makeFolder(folder);
  writeJson(file, storedPlan(portable({ ...plan, failure: { ...plan.failure, foundOn } })));
  return file;
}

/** A plan that is fixed keeps its file, since it guards against its own bug. The same finding may have another cause now. */
function fileOf(folder: string, plan: FailingPlan): string {
  const words = `${describeSystem(plan).slice(-100)} ${plan.failure.signature.slice(0, 100)}`;
  const stem = `${words.match(/[\w=.]+/g)?.join('-')}`.replace(/^\.+/, '');
  const numbered = (number: number): string => join(folder, `${stem}${number > 1 ? `-${number}` : ''}.json`);
  const taken = orElse(() => readdirSync(folder), [])
    .map(name => join(folder, name))
    .filter(file => file === numbered(1) || file === numbered(Number(/-(\d+)\.json$/.exec(file)?.[1])));
  const open = taken.find(file => !isFixed(failureIn(file) ?? plan.failure));
  let free = 1;
  while (taken.includes(numbered(free))) free++;
  return open ?? numbered(free);
}

function failureIn(file: string): KnownFailure | undefined {
  return existsSync(file) ? loadPlan({ plan: file }).failure : undefined;
}
