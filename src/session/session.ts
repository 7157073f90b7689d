/**
 * One run from its plan to its verdict: drive the system, judge what was recorded, and leave the verdict and the report
 * in the run directory.
 *
 * The command line makes the same call and only prints, so a program gets the same verdict from the same plan.
 */
import { AssertionError } from '../base/assert.ts';
import { exitCode, OrdealError } from '../base/errors.ts';
import { refuseRunDuringImport } from '../base/imports.ts';
import { type Clock, nanosPerSecond, noticeSignals, systemClock } from '../base/time.ts';
import type { HistoryEvent } from '../history/event.ts';
import type { PlannedRun } from '../run/plan.ts';
import { type RunFacts, type RunOptions, run } from '../run/run.ts';
import { causeOfEnd, createRunDirectory, fullDisk, type RunDirectory } from '../run/run-directory.ts';
import { judgeEndedRun, judgeRun } from './judge-run.ts';
import { watchAnswers } from './watch-answers.ts';
import { writeReport } from './write-report.ts';
import { type JudgedRun, writeFailedStart } from './write-verdict.ts';

export interface SessionOptions {
  /** The folder that keeps the runs; each run gets a directory of its own in it. @default '.ordeal' */
  readonly out?: string;
  /** @default the clock of this machine, which begins with the run */
  readonly clock?: Clock;
  /** Aborting it ends the run in order: faults are undone, nodes are stopped, and what was recorded is judged. */
  readonly signal?: AbortSignal;
  /** Whether the run ends as soon as an answer cannot be explained. @default false */
  readonly bail?: boolean;
  /** `failures`: a run that passes gets no report, and keeps only its plan and its verdict. @default 'everything' */
  readonly keep?: 'everything' | 'failures';
  /** Asked when the run has ended: how it showed that this machine was too busy meanwhile, or null. */
  readonly starvation?: () => string | null;
  /** Called when the run has a directory, which it keeps even if it cannot start. */
  readonly onDirectory?: (directory: RunDirectory) => void;
  /** Called when everything is recorded and the nodes are stopped, before anything is judged or removed. */
  readonly onRecorded?: (directory: RunDirectory) => void;
  /** Called with every event of the history as it is recorded. */
  readonly onEvent?: (event: HistoryEvent) => void;
  /** Called with what is being done beside the history: "building the image", "judging". */
  readonly onProgress?: (sentence: string) => void;
  /** Called with what a user should not miss: that the run ends early, and why. */
  readonly onNotice?: (sentence: string) => void;
}

export interface FinishedRun extends PlannedRun, JudgedRun {
  readonly directory: RunDirectory;
  readonly seconds: number;
  /** Why there is no report; null when it was written. The verdict does not depend on it. */
  readonly reportError: string | null;
}

/** Rejects with an `OrdealError` when the run cannot begin, and when it is aborted before there is anything to judge. */
export async function runAndJudge(planned: PlannedRun, options: SessionOptions = {}): Promise<FinishedRun> {
  refuseRunDuringImport();
  const { out = '.ordeal', clock = systemClock(), signal = new AbortController().signal } = options;
  const begin = clock.now();
  const directory = createRunDirectory(out, planned.plan);
  options.onDirectory?.(directory);
  let hasStarted = false;
  const onEvent = (event: HistoryEvent): void => {
    hasStarted ||= event.type === 'phase' && event.name === 'main';
    options.onEvent?.(event);
  };
  try {
    const recorded = await runWatched({ ...planned, ...options, onEvent, clock, signal, directory });
    const starved = options.starvation?.();
    options.onRecorded?.(directory);
    const facts = starved ? { ...recorded, starved } : recorded;
    const full = facts.crashed === null ? null : fullDisk(directory);
    options.onProgress?.('judging');
    // A node that dies of a full disk is not to blame, but what was recorded before may be.
    const judged = await judgeRun({ ...planned, directory, facts: full ? { ...facts, crashed: null } : facts });
    if (full && judged.verdict.verdict !== 'fail') throw full;
    options.onProgress?.('writing the report');
    const isBrief = options.keep === 'failures' && judged.verdict.verdict === 'pass';
    const reportError = writeReport(directory, judged, isBrief);
    await noticeSignals();
    const seconds = (clock.now() - begin) / nanosPerSecond;
    return { ...planned, ...judged, directory, seconds, reportError };
  } catch (thrown) {
    const error = signal.aborted ? interruption(thrown) : causeOfEnd(thrown, directory);
    if (hasStarted) await judgeEndedRun({ ...planned, directory }, error);
    else writeFailedStart(directory, error as Error);
    throw error;
  }
}

/** Whatever fails while everything is being stopped fails because of that, except for a broken invariant of ours. */
function interruption(cause: unknown): unknown {
  if (cause instanceof AssertionError) return cause;
  return new OrdealError('interrupted before anything was recorded that could be judged', {
    code: 'INTERRUPTED',
    exit: exitCode.interrupted,
    cause,
  });
}

/** With `bail`, the answers are judged while the run goes on, and the first impossible one ends it. */
async function runWatched(options: PlannedRun & SessionOptions & RunOptions): Promise<RunFacts> {
  const enough = new AbortController();
  await using watch = options.bail ? watchAnswers({ ...options, enough }) : null;
  return await run({ ...options, enough: enough.signal, onLines: watch ? lines => watch.add(lines) : undefined });
}
