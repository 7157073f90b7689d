/**
 * Lets a report of run directories count each as the journal of its invocation does, and adds what no directory shows.
 */
import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { exitCode } from '../../base/errors.ts';
import { groupBy } from '../../base/group-by.ts';
import { isTrial } from '../../outcome/journal/execution.ts';
import { decideJob, type JobDecision } from '../../outcome/journal/journal.ts';
import { excuses, type Standing, standingsOf } from '../../outcome/journal/standing.ts';
import { decideSuite, type SuiteProblem } from '../../outcome/suite.ts';
import { showMinute } from '../many-runs/show.ts';
import type { ReadRun } from '../many-runs/read-run.ts';
import { factsOf, jobsOf, lastActivity, type PlacedExecution } from './journal.ts';
import { listedRun } from './result.ts';
import type { Journal } from './schema.ts';

export interface DatedProblem extends SuiteProblem {
  /** Decides its night. */
  readonly at: string;
}

/** The directories that the page of an invocation lists: all but the trials that do not count. */
export function shownDirectories(journal: Journal): readonly string[] {
  const shown = standingsOf(factsOf(journal).executions).filter(
    ({ excuse, execution }) => excuse === null || !isTrial(execution),
  );
  return [...new Set(shown.flatMap(({ execution }) => execution.directory ?? []))].filter(path => existsSync(path));
}

export function mergeWithJournals(
  read: readonly ReadRun[],
  { journals, isOneInvocation }: { readonly journals: readonly Journal[]; readonly isOneInvocation: boolean },
): { readonly runs: readonly ReadRun[]; readonly problems: readonly DatedProblem[] } {
  const runs = new Map(read.map(run => [resolve(run.path), run]));
  const merged = new Map<ReadRun, ReadRun>();
  const problems = jobsOf(journals).flatMap(job => {
    const decision = decideJob(job.map(factsOf));
    const counted = new Set(decision.counted);
    const runOf = ({ execution: { directory } }: Standing<PlacedExecution>): ReadRun | undefined =>
      directory === null ? undefined : runs.get(resolve(directory));
    const starts = decision.standings.flatMap(each => runOf(each)?.startedAt ?? []);
    const at = (starts.length > 0 ? starts : job.map(lastActivity)).toSorted().at(-1) ?? '';
    const absent = decision.counted.filter(each => !runOf(each));
    const removed = absent.map(({ execution }) => execution).filter(({ isRemoved }) => isRemoved);
    const mixes = groupBy(removed, ({ alongside }) => alongside);
    for (const standing of decision.standings) {
      const run = runOf(standing);
      const alongside = mixes.get(standing.execution.path ?? '')?.flatMap(({ result }) => result.tested ?? []) ?? [];
      if (run) merged.set(run, { ...withStanding(run, standing, counted.has(standing)), nightAt: at, alongside });
    }
    // The user chose only some of its runs.
    if (absent.some(({ execution }) => existsSync(execution.directory ?? ''))) return [];
    // Among other invocations, the records of shards say which are unfinished.
    const endings = isOneInvocation || job[0]?.header.shard.count === 1 ? endingOf(job, decision) : [];
    return [...absent.flatMap(missingRun), ...decision.ending.problems, ...endings].map(each => ({ ...each, at }));
  });
  return { runs: read.map(run => merged.get(run) ?? run), problems };
}

/** A directory that is corrupt, or has a violation of which the journal does not know, still counts. */
function withStanding(run: ReadRun, standing: Standing<PlacedExecution>, isCounted: boolean): ReadRun {
  const { execution, excuse, isGuess } = standing;
  if (execution.role === 'case' && run.verdict !== 'unfinished') return run;
  const { group: _, ...own } = run;
  const differs =
    run.verdict === 'unfinished' ? excuse === null : run.verdict === 'fail' && execution.result.verdict !== 'fail';
  if (differs) return { ...own, exit: decideSuite([own, { verdict: standing.verdict, exit: standing.exit }]).exit };
  return {
    ...{ ...own, exit: standing.exit, wasRetried: !isCounted },
    ...(isGuess && { verdict: 'unknown', reasons: listedRun(standing).reasons.slice(0, 2) }),
    ...(excuse !== null && { reasons: [`not counted: ${excuses[excuse]}`, ...run.reasons] }),
  };
}

function missingRun({ exit, execution: { result, path } }: Standing<PlacedExecution>): readonly SuiteProblem[] {
  const reason = path === null ? (result.reasons[0] ?? '') : `the directory ${basename(path)} is missing`;
  return exit === exitCode.pass ? [] : [{ name: result.name, title: result.title, reason, exit }];
}

function endingOf([first]: readonly Journal[], { ending }: JobDecision<PlacedExecution>): readonly SuiteProblem[] {
  if (!first || (!ending.interrupted && !ending.isIncomplete)) return [];
  const { command, startedAt } = first.header;
  const name = `ordeal ${command} of ${showMinute(startedAt)} UTC`;
  const advice = command === 'audit' ? ' (ordeal audit --resume continues it)' : '';
  return ending.interrupted
    ? [{ name, exit: exitCode.interrupted, title: 'Not finished', reason: `it was interrupted${advice}` }]
    : [{ name, exit: exitCode.unknown, title: 'Not finished', reason: `it is still running, or was killed${advice}` }];
}
