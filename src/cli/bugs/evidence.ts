/** Joins the bug files with what journals have shown about them. */
import { createHash } from 'node:crypto';
import { dirname } from 'node:path';
import { canonicalJson } from '../../base/canonical-json.ts';
import { usualBugFolder } from '../../config/bugs/known-bugs.ts';
import { loadBugs } from '../../config/bugs/read-bug.ts';
import { type BugState, type ListedBug, listedBugs, runsInOrder, stateOf, statesOf } from '../../journal/bugs.ts';
import { journalFiles, readJournal } from '../../journal/file.ts';
import { jobsOf } from '../../journal/jobs.ts';
import { entriesOfType, type Journal } from '../../journal/schema.ts';
import type { JournalWriter } from '../../orchestrator/journal/writer.ts';
import type { BugRecord, MeasuredCause, PlannedRun } from '../../run/plan.ts';
import { describeError } from '../failure.ts';

export interface Replay {
  readonly bug: BugRecord;
  readonly cause: MeasuredCause;
  /** Its plan on today's store, or why that cannot run. */
  readonly planned: PlannedRun | string;
}

export function planId({ plan, trigger, symptoms, fingerprint = {} }: MeasuredCause): string {
  return createHash('sha256')
    .update(canonicalJson([plan, trigger, symptoms, fingerprint]))
    .digest('hex')
    .slice(0, 12);
}

function listed(bug: BugRecord, cause: MeasuredCause): ListedBug {
  const { name, title, status } = bug;
  return { name, title, status, rate: cause.rate, folder: dirname(bug.file), plan: planId(cause), cleanBefore: 0 };
}

/** Each journal carries on the count of those before it. */
const journalsRead = 20;

/** Lists the bugs in the journal, with the clean replays that the journals in `outs` have gathered. */
export function enterBugs(journal: JournalWriter, replays: readonly Replay[], outs = [journal.out]): void {
  if (replays.length === 0 || entriesOfType(journal, 'bugs').length > 0) return;
  const files = outs.flatMap(out => journalFiles(out).slice(-journalsRead));
  const read = files.flatMap(file => readJournal(file, () => undefined) ?? []);
  // Copies of one journal count once.
  const earlier = [...new Map(read.map(each => [canonicalJson(each.header), each])).values()];
  const bugs = replays.map(({ bug, cause, planned }) => ({
    ...listed(bug, cause),
    cleanBefore: cleanReplaysIn(earlier, listed(bug, cause)),
    ...(typeof planned === 'string' && { obstacle: planned }),
  }));
  journal.append({ type: 'bugs', bugs });
}

function cleanReplaysIn(journals: readonly Journal[], bug: ListedBug): number {
  const oldest = journals
    .flatMap(journal => entriesOfType(journal, 'bugs'))
    .toSorted((one, other) => one.at.localeCompare(other.at))
    .flatMap(({ bugs }) => bugs)
    .find(({ plan }) => plan === bug.plan);
  return stateOf({ ...bug, cleanBefore: oldest?.cleanBefore ?? 0 }, runsInOrder(journals)).clean;
}

/**
 * As the last job found them, with the clean replays of all jobs. Today's files add the bugs that were accepted
 * since, but change no verdict.
 */
export function bugsInReport(journals: readonly Journal[]): readonly BugState[] {
  const listing = journals.filter(each => entriesOfType(each, 'bugs').length > 0);
  const last = listing.toSorted((one, other) => one.header.startedAt.localeCompare(other.header.startedAt)).at(-1);
  const job = jobsOf(listing).find(each => last !== undefined && each.includes(last)) ?? [];
  const earlier = listing.filter(each => !job.includes(each));
  const entered = listedBugs(job);
  const later = readableBugs(entered[0]?.folder ?? usualBugFolder)
    .flatMap(bug => bug.causes.map(cause => ({ ...listed(bug, cause), obstacle: 'it was not on file for these runs' })))
    .filter(({ name, plan }) => !entered.some(each => each.name === name || each.plan === plan));
  const all = [...entered, ...later].map(bug => ({
    ...bug,
    cleanBefore: Math.max(bug.cleanBefore, cleanReplaysIn(earlier, bug)),
  }));
  return statesOf(all, runsInOrder(job));
}

function readableBugs(folder: string): readonly BugRecord[] {
  try {
    return loadBugs(folder);
  } catch (error) {
    process.stderr.write(`${describeError(error)}\n`);
    return [];
  }
}
