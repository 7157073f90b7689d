/**
 * Bisection of sorted data.
 */

/** Counts the indexes below `length` for which `holds` is true. They must come before all others. */
export function countWhile(length: number, holds: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The least integer from `from` on with a property that all greater ones have too. `most` has it, and is not tested. */
export function leastWith(most: number, has: (integer: number) => boolean, from = 0): number {
  return from + countWhile(most - from, index => !has(from + index));
}

/** Counts the numbers below the limit. */
export function countBelow(sorted: ArrayLike<number>, limit: number): number {
  return countWhile(sorted.length, index => (sorted[index] as number) < limit);
}

/** The first index from `from` on whose number is not below the limit; `to` if there is none before `to`. For hot loops. */
export function firstNotBelow(sorted: Int32Array, limit: number, from: number, to: number): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as number) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
