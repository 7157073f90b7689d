/**
 * Finds the intervals that contain a given integer, each only once or twice: an interval tree.
 *
 * Each interval is stored at the integer in it that is divisible by the highest power of two. So the intervals that
 * contain x are stored at x or at an ancestor of x in the binary tree of these integers, and x has about as many
 * ancestors as bits. At each integer, the intervals are sorted by both ends, so those that contain x come first in one
 * of the two lists.
 */
import { buckets } from '../../../../base/buckets.ts';

interface Intervals {
  /** All integers are from 1 to `limit - 1`. */
  readonly limit: number;
  /** By interval: it contains `low + 1`, ..., `high`, and may be empty. */
  readonly low: Int32Array;
  readonly high: Int32Array;
  /** The intervals in ascending order of `low`. */
  readonly byLow: Int32Array;
  /** The intervals in ascending order of `high`. */
  readonly byHigh: Int32Array;
}

export class IntervalStabs {
  private readonly intervals: Intervals;
  /** By integer: where its intervals begin in `lows` and `highs`. */
  private readonly begin: Int32Array;
  private readonly lows: Int32Array;
  private readonly highs: Int32Array;
  /** By integer: where those of its intervals end that have not been visited. */
  private readonly lowsEnd: Int32Array;
  private readonly highsEnd: Int32Array;

  constructor(intervals: Intervals) {
    const { limit, low, high, byLow, byHigh } = intervals;
    const places = new Int32Array(low.length);
    for (let interval = 0; interval < low.length; interval++)
      places[interval] = placeOf(low[interval]!, high[interval]!);
    // Lists are used up from their ends, where the lowest `low` and the highest `high` are.
    const { first, items } = buckets(places, limit, byHigh);
    this.intervals = intervals;
    this.begin = first;
    this.lows = buckets(places, limit, byLow.toReversed()).items;
    this.highs = items;
    this.lowsEnd = first.slice(1);
    this.highsEnd = first.slice(1);
  }

  /**
   * Visits every interval that contains this integer and has not been visited before. An interval may be visited twice.
   */
  visit(number: number, visit: (interval: number) => void): void {
    const { intervals, begin, lows, highs, lowsEnd, highsEnd } = this;
    const { limit, low, high } = intervals;
    for (let step = number & -number; step < limit; step *= 2) {
      const at = (number & -(2 * step)) | step;
      if (at >= limit) continue;
      const from = begin[at]!;
      if (at >= number) {
        while (lowsEnd[at]! > from && low[lows[lowsEnd[at]! - 1]!]! < number) visit(lows[--lowsEnd[at]!]!);
      }
      if (at <= number) {
        while (highsEnd[at]! > from && high[highs[highsEnd[at]! - 1]!]! >= number) visit(highs[--highsEnd[at]!]!);
      }
    }
  }
}

/** Returns the integer at which an interval is stored, or -1 if it is empty. */
function placeOf(low: number, high: number): number {
  if (low >= high) return -1;
  const digit = 31 - Math.clz32(low ^ high);
  return (high >> digit) << digit;
}
