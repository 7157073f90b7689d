/**
 * The totals that subsets of some numbers can have: those of a counter with additions of unknown outcome.
 *
 * The exact answer has one bit for each total, and is built by shifting. When that would cost too much, or the numbers are
 * not whole, it is approximated by all multiples of the common divisor between the smallest and the largest total. The
 * approximation has more totals than are possible, never fewer, so a total that is refused is certainly impossible.
 */

import { countEach } from '../../base/group-by.ts';
import { sum } from '../../base/sum.ts';

export interface SubsetSums {
  readonly least: number;
  readonly greatest: number;
  /** Where the answer is approximated, only its `false` is reliable. */
  has(total: number): boolean;
}

/** `steps` limits the cost, in machine words that are touched. */
export function subsetSums(numbers: readonly number[], steps: number): SubsetSums {
  const least = sum(numbers.filter(number => number < 0));
  const greatest = sum(numbers.filter(number => number > 0));
  if (!numbers.every(Number.isSafeInteger) || !Number.isSafeInteger(greatest - least)) {
    // Sums of fractions depend on the order of the additions, but by less than this.
    const slack = 1e-9 * (Math.abs(least) + Math.abs(greatest));
    return { least, greatest, has: total => total >= least - slack && total <= greatest + slack };
  }
  const divisor = numbers.reduce(greatestCommonDivisor, 0);
  const isMultiple = (total: number): boolean =>
    total >= least && total <= greatest && Number.isInteger(total) && (divisor === 0 || total % divisor === 0);
  const bits = divisor === 0 ? 1n : reachable(numbers, { divisor, steps });
  if (bits === null) return { least, greatest, has: isMultiple };
  const position = (total: number): bigint => BigInt(divisor === 0 ? 0 : (total - least) / divisor);
  return { least, greatest, has: total => isMultiple(total) && ((bits >> position(total)) & 1n) === 1n };
}

/**
 * Bit `i` is set when `least + i * divisor` is a possible total. To leave out a negative number raises the total just as a
 * positive number does, so only absolute values matter. Null when it would cost more than `steps`.
 */
function reachable(numbers: readonly number[], limits: { divisor: number; steps: number }): bigint | null {
  const counts = countEach(numbers.map(number => Math.abs(number) / limits.divisor).filter(size => size > 0));
  const parts = [...counts].flatMap(([size, count]) => binaryParts(count).map(part => part * size));
  const width = sum(parts) / 64;
  if (width > 2 ** 20 || width * parts.length > limits.steps) return null;
  return parts.reduce((bits, part) => bits | (bits << BigInt(part)), 1n);
}

/** Numbers whose subsets have every total from 0 to the count: 1, 2, 4 and so on, and the rest. */
function binaryParts(count: number): number[] {
  const parts: number[] = [];
  for (let part = 1; count > 0; part *= 2) {
    parts.push(Math.min(part, count));
    count -= part;
  }
  return parts;
}

export function greatestCommonDivisor(left: number, right: number): number {
  let [large, small] = [Math.abs(left), Math.abs(right)];
  while (small > 0) [large, small] = [small, large % small];
  return large;
}
