/**
 * A finding in words: whether it is news, how often it was seen, and when.
 */
import { countOf, showCount } from '../../base/text.ts';
import type { IndexFinding, RunSum, SmallPlan } from './data.ts';
import { hourMs, showHours, showMinute } from './show.ts';
import type { IndexFacts } from './words.ts';

/** The most newsworthy first. */
export const statusWords = {
  single: 'found',
  new: 'new',
  back: 'regressed',
  'first-look': 'found at first test',
  still: 'still failing',
  untested: 'not tested',
  quiet: 'not seen again',
  fixed: 'fixed',
} as const satisfies Record<IndexFinding['status'], string>;

/** Whether it belongs at the top of the page. Findings of planted bugs do not. */
export function isNews({ status, planted }: IndexFinding): boolean {
  return !planted && (status === 'new' || status === 'back' || status === 'first-look');
}

/** Explains the status; "" when there is only one night. */
export function statusInWords({ status, before, since, tested, runs }: IndexFinding): string {
  switch (status) {
    case 'single':
      return '';
    case 'new':
      return `first seen in the latest nightly run, after ${sumWords(before)} without it`;
    case 'back':
      return 'seen again in the latest nightly run, but not in the previous test';
    case 'first-look':
      return 'seen in the latest nightly run, the first to test this';
    case 'still':
      return 'seen in the latest nightly run and in the previous test';
    case 'untested':
      return 'not covered by the latest nightly run';
    default:
      return `not seen since, in ${sumWords(since)}${expectation(runs.length, tested.ms - since.ms, since.ms)}`;
  }
}

/** `4.2 h (12 runs)` */
function sumWords({ ms, runs }: RunSum): string {
  return `${showHours(ms)} (${countOf(runs, 'run')})`;
}

/** How often it would have been seen since at the earlier rate. A single sighting has no rate. */
function expectation(seen: number, earlierMs: number, sinceMs: number): string {
  if (seen < 2 || earlierMs <= 0) return '';
  const expected = (seen / earlierMs) * sinceMs;
  const about = expected >= 10 ? showCount(Math.round(expected)) : expected.toFixed(1);
  return `; at the earlier rate it would have been seen about ${about} times`;
}

/** `2 of 14 runs in 3.5 h, 0.6 per hour`. Less than an hour has no rate. */
export function frequencyInWords({ runs, tested }: IndexFinding): string {
  const share = `${showCount(runs.length)} of ${countOf(tested.runs, 'run')} in ${showHours(tested.ms)}`;
  const hours = tested.ms / hourMs;
  if (hours < 1) return share;
  const rate = runs.length / hours;
  return `${share}, ${rate >= 10 ? rate.toFixed(0) : rate >= 0.1 ? rate.toFixed(1) : rate.toPrecision(1)} per hour`;
}

/**
 * `probably in 4 to 40 % of such runs; first found after 12 min (7 runs)`. The range is Wilson's interval for a confidence of 95 %.
 */
export function chanceInWords({ runs, tested, before, since, status }: IndexFinding): string {
  const count = Math.max(runs.length, tested.runs - (status === 'fixed' ? since.runs : 0));
  if (count === 1) return 'one run is too few to estimate a rate';
  const [rate, squared] = [runs.length / count, 1.96 ** 2 / count];
  const spread = Math.sqrt(squared * (rate * (1 - rate) + squared / 4));
  const [low, high] = [-spread, spread].map(side =>
    Number(((100 * (rate + squared / 2 + side)) / (1 + squared)).toPrecision(2)),
  );
  const first = before.runs === 0 ? 'found in the first run' : `first found after ${sumWords(before)}`;
  // The status of a new finding says how long it took.
  return `probably in ${low} to ${high} % of such runs${status === 'new' ? '' : `; ${first}`}`;
}

/** `smallest plan: 1 fault, 3 nodes, 3 clients, 100/s, 2s; it fails in 18 of 20 runs` */
export function planInWords({ size, rate }: SmallPlan): string {
  return `smallest plan: ${size}${rate ? `; it fails in ${rate.failed} of ${countOf(rate.runs, 'run')}` : ''}`;
}

/** `2026-11-19 23:00 to 2026-11-22 01:00`; for a single run only its time. */
export function seenInWords({ runs }: IndexFinding, { runs: all }: IndexFacts): string {
  const [first, last] = [runs[0], runs.at(-1)].map(at => showMinute(all[at ?? -1]?.startedAt ?? null));
  return first === last ? `${first}` : `${first} to ${last}`;
}

/** `Stale reads on toy with stale-read (planted)` */
export function findingTitle({ title, system, planted, quarantinedUntil }: IndexFinding): string {
  const known = quarantinedUntil ? ` (quarantined until ${quarantinedUntil})` : '';
  return `${title} on ${system}${planted ? ' (planted)' : ''}${known}`;
}
