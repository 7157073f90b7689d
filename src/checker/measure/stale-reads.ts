/**
 * How old the answers of stale reads were, as numbers; see `staleness/staleness.ts`.
 */
import { formatNanos } from '../../base/time.ts';
import { countOf, showPercent } from '../../base/text.ts';
import type { Checker } from '../checker.ts';
import { inMs } from './answer-times.ts';
import { stalenessOf } from './staleness/staleness.ts';

export const staleReads: Checker = {
  name: 'stale-reads',
  summary: 'reports how many reads were stale and how old their answers were; never judges',
  metrics: {
    stale_reads_p50: {
      summary: 'median age of the answers of stale reads',
      unit: 'duration',
      of: ({ p50Ms }) => p50Ms,
    },
    stale_reads_p99: {
      summary: 'age that 99 of 100 stale reads had at most',
      unit: 'duration',
      of: ({ p99Ms }) => p99Ms,
    },
    stale_reads_max: { summary: 'age of the oldest answer', unit: 'duration', of: ({ maxMs }) => maxMs },
  },
  check(history) {
    const found = stalenessOf(history);
    if (found === null || found.reads === 0) {
      const detail = 'of no read it is known how old its answer was';
      return { checker: 'stale-reads', validity: 'unknown', reason: 'no-data', detail, summary: detail, stats: {} };
    }
    const { reads, stale, age } = found;
    return {
      checker: 'stale-reads',
      validity: 'valid',
      isMeasure: true,
      summary:
        age === null
          ? `among ${countOf(reads, 'read')}, the order of the writes alone shows no stale one`
          : `${showPercent(stale / reads)} of ${reads} reads were stale, the oldest answer by ${formatNanos(age.max)}`,
      stats: { reads, stale, p50Ms: inMs(age?.p50), p99Ms: inMs(age?.p99), maxMs: inMs(age?.max) },
    };
  },
};
