/**
 * Saves the plans of findings as regression plans.
 *
 * Two bugs may have one signature. So a plan is never overwritten by another run's, only by its own shrunk form, and a failure under
 * other faults gets a file of its own.
 */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { canonicalJson } from '../base/canonical-json.ts';
import { reasonOf } from '../base/host-error.ts';
import { orElse } from '../base/or-else.ts';
import { shownPath } from '../base/shown-path.ts';
import { wallTime } from '../base/time.ts';
import { loadPlan, portable } from '../config/plan/load-plan.ts';
import { signaturesOf } from '../diagnosis/signature.ts';
import { findingPlan } from '../journal/finding-plan.ts';
import { isFixed } from '../verdict/fixed.ts';
import { makeFolder } from '../run/make-folder.ts';
import { describeSystem, type KnownFailure, type Plan } from '../run/plan.ts';
import { runDirectory, writeJson } from '../run/run-directory.ts';
import { storedPlan } from '../run/saved-password.ts';
import type { CaseOutcome } from './case.ts';

export type FailingPlan = Plan & { readonly failure: KnownFailure };

type Failure = Pick<CaseOutcome, 'plan' | 'directory' | 'blocking' | 'asExpected'>;

export function failureOfToday(found: Omit<KnownFailure, 'clean' | 'foundOn'>): KnownFailure {
  return { ...found, clean: 0, foundOn: wallTime().slice(0, 'yyyy-mm-dd'.length) };
}

/**
 * Returns the function that keeps the failures of one invocation. That returns a line which says where the new plan is or why there is
 * none, since the verdict does not depend on it.
 */
export function failureKeeper(folder: string): (outcome: Failure) => string {
  // A bug that needs no fault shows under all of them, so an invocation keeps one plan for each finding until it is shrunk.
  const kept = new Set<string>();
  return outcome => {
    const key = `${describeSystem(outcome.plan)} ${signaturesOf(outcome.blocking[0] ?? { signature: '' })[0]}`;
    try {
      const file = kept.has(key) ? null : keepFailure(folder, outcome);
      if (file === null) return '';
      kept.add(key);
      return `a new regression plan: ${shownPath(file)}\n`;
    } catch (error) {
      return `no regression plan could be saved in ${folder}: ${reasonOf(error)}; choose another folder with --regressions\n`;
    }
  };
}

/** Keeps the plan of a run's most severe finding, unless an unfixed plan shows it under one of the same faults. Returns the new file, or null. */
export function keepFailure(folder: string, outcome: Failure): string | null {
  const [found] = outcome.blocking;
  if (!found || outcome.asExpected || signaturesOf(found).includes(outcome.plan.failure?.signature ?? '')) return null;
  const { signature, title } = found;
  const failure = failureOfToday({ signature, title, failed: 1, runs: 1 });
  const plan = { ...outcome.plan, ...pastOf(outcome, signature), failure };
  const kinds = kindsOf(plan);
  const mayBeSame = (other: Plan): boolean =>
    other.schedule.length === 0 || kindsOf(other).some(kind => kinds.includes(kind));
  const { unfixed, freeFile } = plansLike(folder, plan);
  return unfixed.some(each => mayBeSame(each.plan)) ? null : save(freeFile, plan);
}

/** The plan in memory knows the modules that the one in the file only names. */
function pastOf({ directory }: Failure, signature: string): Pick<Plan, 'earlier'> {
  if (directory === null) return {};
  const file = findingPlan(runDirectory(directory), signature);
  const earlier = orElse(() => loadPlan({ plan: file }).earlier, undefined);
  return earlier ? { earlier } : {};
}

interface Shrinking {
  /** The plan that was shrunk, and earlier results of shrinking it. */
  readonly from: readonly Plan[];
  /** Whether it is dropped if an unfixed plan of another run needs no other faults. */
  readonly onlyIfNew: boolean;
}

/** Replaces the plan from which it was shrunk, but keeps the day on which that was found. Returns the file that has the finding. */
export function keepShrunk(folder: string, plan: FailingPlan, { from, onlyIfNew }: Shrinking): string {
  const { unfixed, freeFile } = plansLike(folder, plan);
  const originals = [plan, ...from].map(identityOf);
  const own = unfixed.find(each => originals.includes(identityOf(each.plan)));
  if (own) return save(own.file, { ...plan, failure: { ...plan.failure, foundOn: own.plan.failure.foundOn } });
  const kinds = kindsOf(plan);
  const same = unfixed.find(each => kindsOf(each.plan).every(kind => kinds.includes(kind)));
  return same && onlyIfNew ? same.file : save(freeFile, plan);
}

function kindsOf({ schedule }: Plan): readonly string[] {
  return schedule.map(({ kind }) => kind);
}

/** Without what differs between the copies of one plan: counts, paths, its past, and the points that faults chose while they ran. */
function identityOf({ seed, workload, nodes, concurrency, rate, timeLimitMs, schedule }: Plan): string {
  const faults = schedule.map(({ kind, beginMs, endMs }) => [kind, beginMs, endMs]);
  return canonicalJson([seed, workload, nodes, concurrency, rate, timeLimitMs, faults]);
}

interface Neighbours {
  readonly unfixed: readonly { readonly file: string; readonly plan: FailingPlan }[];
  readonly freeFile: string;
}

/** The plans for the same signature on the same system. A fixed one keeps its file, since it guards against its own bug. */
function plansLike(folder: string, failing: FailingPlan): Neighbours {
  const stemOf = (signature: string): string => {
    const words = `${describeSystem(failing).slice(-100)} ${signature.slice(0, 100)}`;
    return `${words.match(/[\w=.]+/g)?.join('-')}`.replace(/^\.+/, '');
  };
  const numbered = (number: number): string =>
    join(folder, `${stemOf(failing.failure.signature)}${number > 1 ? `-${number}` : ''}.json`);
  // Timing decides which of these names a run gives its finding.
  const stems = signaturesOf(failing.failure).map(stemOf);
  const taken = orElse(() => readdirSync(folder), [])
    .filter(name => stems.some(stem => name.startsWith(stem) && /^(-\d+)?\.json$/.test(name.slice(stem.length))))
    .map(name => join(folder, name));
  let free = 1;
  while (taken.includes(numbered(free))) free++;
  const unfixed = taken.flatMap(file => {
    const { failure, ...plan } = loadPlan({ plan: file });
    return failure && !isFixed(failure) ? { file, plan: { ...plan, failure } } : [];
  });
  return { unfixed, freeFile: numbered(free) };
}

function save(file: string, failing: FailingPlan): string {
  const { episode: _episode, ...plan } = failing;
  makeFolder(dirname(file));
  writeJson(file, storedPlan(portable(plan)));
  return file;
}
