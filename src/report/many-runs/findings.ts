/**
 * The defects that many runs found, each once: since when, how often, in how much time that could have shown it, and
 * whether it is news.
 *
 * How it can mislead: a defect that shows only now and then comes and goes by chance. Some hours without it mean little
 * unless it was seen more often before.
 */
import { present } from '../../base/assert.ts';
import { findingIds, nodeDied } from '../../checker/violations.ts';
import { groupFindings } from '../../journal/findings.ts';
import { isFixed } from '../../verdict/fixed.ts';
import { auditNemesis } from '../../verdict/quarantine.ts';
import type { FindingStatus, IndexFinding, RunSum } from './data.ts';
import { statusWords } from './finding-words.ts';
import type { ReadFinding, ReadRun } from './rows.ts';

export interface PlacedRun {
  readonly run: ReadRun;
  /** Index of its night. */
  readonly night: number;
  /** Index of its combination. */
  readonly combination: number;
}

/** `runs` are in order of time. The most newsworthy first, then the gravest, then those that were seen last. */
export function findingsOf(runs: readonly PlacedRun[], nightCount: number): readonly IndexFinding[] {
  const sightings = runs.flatMap(({ run }, at) => run.findings.map(found => ({ found, at, about: run.about })));
  const alike = groupFindings(sightings, ({ found: { signature, fingerprint, knownBug }, about }) => ({
    knownBug,
    system: about.system,
    signature,
    fingerprint,
    workload: about.workload.split(', ')[0] ?? '',
    isAudit: about.nemesis === auditNemesis,
  }));
  const oncePerRun = alike.map(same => same.filter(({ at }, index) => same[index - 1]?.at !== at));
  return oncePerRun.map(same => findingOf(same, runs, nightCount)).toSorted(byNews);
}

/** `at` is the index of the run that has the finding. */
function findingOf(
  sightings: readonly { readonly found: ReadFinding; readonly at: number }[],
  runs: readonly PlacedRun[],
  nightCount: number,
): IndexFinding {
  const { checker, title, signature, example } = present(sightings[0]).found;
  const seen = sightings.map(({ at }) => at);
  const combinationOf = (at: number): number => (runs[at] as PlacedRun).combination;
  const nightOf = (at: number): number => (runs[at] as PlacedRun).night;
  const where = new Set(seen.map(combinationOf));
  const tested = [...runs.keys()].filter(
    at => where.has(combinationOf(at)) && (runs[at]?.run.decidedCheckers.includes(checker) || seen.includes(at)),
  );
  const sum = (which: readonly number[]): RunSum => ({
    runs: which.length,
    ms: which.reduce((total, at) => total + (runs[at]?.run.durationMs ?? 0), 0),
  });
  const [first, last] = [seen[0] as number, seen.at(-1) as number];
  const { system, planted } = present(runs[first]).run.about;
  const nights = Array.from({ length: nightCount }, (_, night) => ({
    seen: seen.filter(at => nightOf(at) === night).length,
    tested: tested.filter(at => nightOf(at) === night).length,
  }));
  const since = tested.filter(at => at > last);
  const trend = statusOf(nights);
  // A known bug is no news, however rarely it shows.
  const status = sightings[0]?.found.knownBug && ['new', 'back', 'first-look'].includes(trend) ? 'still' : trend;
  const isFixedIn = (combination: number): boolean => {
    // The episodes of audits differ, so only a replay of the baseline can show a fix.
    if (runs[first]?.run.about.nemesis === auditNemesis) return false;
    const own = (which: readonly number[]) => which.filter(at => combinationOf(at) === combination);
    const lengths = Float64Array.from(own(seen), at => lengthMs(runs[at]!.run)).toSorted();
    const medianMs = present(lengths[lengths.length >> 1]);
    // Runs of the same plan differ a little in length.
    const clean = own(since).filter(at => lengthMs(runs[at]!.run) >= 0.9 * medianMs).length;
    return isFixed({ failed: own(seen).length, runs: own(tested).length - own(since).length, clean });
  };
  const knownBug = sightings[0]?.found.knownBug;
  const plans = sightings.flatMap(({ found }) => found.plan ?? []);
  const latest = sightings.filter(({ at }) => nightOf(at) === nightOf(last)).map(({ found }) => found.quarantinedUntil);
  const quarantinedUntil = latest.includes(undefined) ? undefined : latest.at(-1);
  return {
    system,
    planted,
    title: knownBug === undefined ? title : `${title} (known bug ${knownBug})`,
    signature,
    ...(quarantinedUntil !== undefined && { quarantinedUntil }),
    ...(example === undefined ? {} : { example }),
    combinations: [...where].toSorted((left, right) => left - right),
    runs: seen,
    status: status === 'quiet' && [...where].every(isFixedIn) ? 'fixed' : status,
    tested: sum(tested),
    nights,
    before: sum(tested.filter(at => at < first)),
    since: sum(since),
    smallest: plans.toSorted((left, right) => left.timeLimitMs - right.timeLimitMs)[0] ?? null,
  };
}

/** A run may end before its time limit, and final reads may go on long after it. */
function lengthMs({ durationMs, timeLimitMs = Infinity }: ReadRun): number {
  return Math.min(durationMs ?? 0, timeLimitMs);
}

function statusOf(nights: IndexFinding['nights']): FindingStatus {
  const last = nights.at(-1);
  const earlier = nights.slice(0, -1);
  if (last === undefined || earlier.length === 0) return 'single';
  if (last.seen === 0) return last.tested > 0 ? 'quiet' : 'untested';
  const before = earlier.findLast(({ tested }) => tested > 0);
  if (before === undefined) return 'first-look';
  if (before.seen > 0) return 'still';
  return earlier.some(({ seen }) => seen > 0) ? 'back' : 'new';
}

const newsFirst = Object.keys(statusWords);

const names = [...findingIds, nodeDied.name];

function gravity({ signature }: IndexFinding): number {
  return names.indexOf(signature.split(':')[0] ?? '');
}

function byNews(left: IndexFinding, right: IndexFinding): number {
  return (
    newsFirst.indexOf(left.status) - newsFirst.indexOf(right.status) ||
    Number(left.planted) - Number(right.planted) ||
    gravity(left) - gravity(right) ||
    (right.runs.at(-1) ?? 0) - (left.runs.at(-1) ?? 0) ||
    (left.signature < right.signature ? -1 : 1)
  );
}
