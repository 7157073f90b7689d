/**
 * Availability: how many operations were answered, how fast, and how long nothing succeeded. It reports and never judges; a
 * run may have thresholds for its numbers (see `outcome/thresholds.ts`). Final reads are left out: they are our own questions to a healed
 * system, and may outnumber those of the workload.
 *
 * How it can mislead: the times are those of the recorder, so an answer that waited for our own event loop counts as slow. And
 * a `fail` may be a correct answer of the system, such as a refused compare-and-set, which is counted separately.
 */
import type { Nanos } from '../../base/names.ts';
import { countOf, showPercent } from '../../base/text.ts';
import { formatNanos, nanosPerMs, nanosPerSecond } from '../../base/time.ts';
import { columnsOf, isRefused } from '../../history/columns/columns.ts';
import { type History, phaseStart } from '../../history/history.ts';
import type { Checker, CheckResult } from '../checker.ts';
import { inMs, type Quantiles, quantiles } from './answer-times.ts';
import { askedUntil } from './asked-until.ts';
import { type Recovery, recoveryInWords, slowestRecovery } from './recovery.ts';

export interface Counts {
  readonly ok: number;
  /** Operations that the data refused, such as a compare-and-set that expected another value. */
  readonly refused: number;
  /** All other operations that failed. */
  readonly fail: number;
  readonly info: number;
}

export interface Availability {
  readonly total: Counts;
  /** With the final reads. */
  readonly byFunction: Readonly<Record<string, Counts>>;
  readonly byNode: Readonly<Record<string, Counts>>;
  /** The share of operations that were `ok` or refused; 0 when there are none. */
  readonly answered: number;
  /** Operations that ended `ok` in the main phase, per second. */
  readonly okPerSecond: number;
  /** The time from call to return of `ok` operations. */
  readonly latency: Quantiles | null;
  /** The longest time without any `ok` in the main phase, while clients asked. */
  readonly longestGap: { readonly from: Nanos; readonly to: Nanos } | null;
  /** The longest time without an `ok` after a fault had ended; null when no fault did. */
  readonly recovery: Recovery | null;
}

/** A shorter history has no meaningful rate. */
const leastDuration: Nanos = nanosPerMs;

export const availability: Checker = {
  name: 'availability',
  summary: 'measures availability, throughput and latency; informational only',
  metrics: {
    ok_rate: {
      summary:
        'fraction of operations before the final reads that got a response; an isolated node has little weight, because its blocked clients send fewer requests',
      unit: 'share',
      of: ({ ok, refused, operations }) => (Number(ok) + Number(refused)) / Number(operations),
    },
    latency_p50: { summary: 'median latency of successful operations', unit: 'duration', of: ({ p50Ms }) => p50Ms },
    latency_p99: {
      summary: '99th percentile latency of successful operations',
      unit: 'duration',
      of: ({ p99Ms }) => p99Ms,
    },
    recovery: {
      summary: 'longest time without a successful read, or without a successful write, after a fault had ended',
      unit: 'duration',
      of: ({ recoveryMs }) => recoveryMs,
    },
  },
  check,
};

function check(history: History): CheckResult {
  const measured = availabilityOf(history);
  const { total, answered, okPerSecond, latency, longestGap, recovery } = measured;
  const operations = sumOf(total);
  // A history without times has neither a rate nor pauses.
  const isTimed = history.duration >= leastDuration;
  const stats = {
    operations,
    ...total,
    ...(isTimed ? { 'ok/s': Number(okPerSecond.toFixed(1)) } : {}),
    ...(latency === null || !isTimed ? {} : { p50Ms: inMs(latency.p50), p99Ms: inMs(latency.p99) }),
    ...(longestGap === null || !isTimed ? {} : { longestGapMs: inMs(longestGap.to - longestGap.from) }),
    ...(recovery === null ? {} : { recoveryMs: inMs(recovery.time) }),
  };
  if (history.operations.length === 0) {
    const detail = 'the history has no operations';
    return { checker: 'availability', validity: 'unknown', reason: 'no-data', detail, summary: detail, stats };
  }
  const sentences = [
    `${showPercent(answered)} of ${countOf(operations, 'operation')}`,
    ...(isTimed ? [`throughput: ${okPerSecond.toFixed(1)} ok/s`, ...standstills(measured)] : []),
  ];
  return { checker: 'availability', validity: 'valid', isMeasure: true, summary: sentences.join('; '), stats };
}

/** The longest time without an `ok`, and the longest after a fault if that is another one. */
function standstills({ longestGap, recovery }: Availability): readonly string[] {
  const longest = longestGap === null ? 0 : longestGap.to - longestGap.from;
  if (recovery !== null && recovery.time >= longest) return [`longest outage: ${recoveryInWords(recovery)}`];
  return [
    ...(longestGap === null ? [] : [`longest outage: ${formatNanos(longest)}`]),
    ...(recovery === null ? [] : [`slowest recovery: ${recoveryInWords(recovery)}`]),
  ];
}

/** Computed once, because several parts of a report need it, and a long history takes a while. */
const known = new WeakMap<History, Availability>();

export function availabilityOf(history: History): Availability {
  let found = known.get(history);
  if (!found) known.set(history, (found = measure(history)));
  return found;
}

function measure(history: History): Availability {
  const begin = phaseStart(history, 'main')?.time ?? 0;
  const healed = phaseStart(history, 'heal')?.time ?? Number.POSITIVE_INFINITY;
  const total = newTally();
  const functions = new Map<string, Tally>();
  const nodes = new Map<string, Tally>();
  const okTimes: Nanos[] = [];
  const latencies: Nanos[] = [];
  let hasCalls = false;
  const finalReads = phaseStart(history, 'final-reads')?.index ?? Number.POSITIVE_INFINITY;
  const columns = columnsOf(history.operations);
  for (const { id, f, node, outcome, call, callTime, returnTime } of history.operations) {
    const column = isRefused(columns, id) ? 'refused' : outcome;
    tallyOf(functions, f)[column]++;
    if (node !== null) tallyOf(nodes, node)[column]++;
    if (call > finalReads) continue;
    total[column]++;
    hasCalls ||= callTime >= begin && callTime < healed;
    if (outcome !== 'ok') continue;
    latencies.push(returnTime - callTime);
    if (returnTime >= begin && returnTime < healed) okTimes.push(returnTime);
  }
  const answers = Float64Array.from(okTimes).toSorted();
  const end = Math.max(answers.at(-1) ?? begin, hasCalls ? askedUntil(history) : begin);
  return {
    total,
    byFunction: Object.fromEntries(functions),
    byNode: Object.fromEntries(nodes),
    answered: (total.ok + total.refused) / Math.max(1, sumOf(total)),
    okPerSecond: end > begin ? answers.length / ((end - begin) / nanosPerSecond) : 0,
    latency: quantiles(Float64Array.from(latencies).toSorted()),
    longestGap: !hasCalls ? null : gapIn(answers, { begin, end }),
    recovery: slowestRecovery(history),
  };
}

export function sumOf({ ok, refused, fail, info }: Counts): number {
  return ok + refused + fail + info;
}

type Tally = { -readonly [N in keyof Counts]: Counts[N] };

function tallyOf(tallies: Map<string, Tally>, name: string): Tally {
  let tally = tallies.get(name);
  if (!tally) tallies.set(name, (tally = newTally()));
  return tally;
}

function newTally(): Tally {
  return { ok: 0, refused: 0, fail: 0, info: 0 };
}

/** The longest time without an answer. */
function gapIn(answers: Float64Array, { begin, end }: { begin: Nanos; end: Nanos }): Availability['longestGap'] {
  let longest = { from: begin, to: begin };
  let from = begin;
  for (const to of answers) {
    if (to - from > longest.to - longest.from) longest = { from, to };
    from = to;
  }
  return end - from > longest.to - longest.from ? { from, to: end } : longest;
}
