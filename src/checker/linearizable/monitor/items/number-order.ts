/**
 * Sorts numbers by radix sort. It takes linear time, and for millions of numbers it is much faster than a sort with a
 * comparison function.
 *
 * The bits of doubles are in the order of the numbers once the sign bit of non-negative numbers, and all bits of
 * negative ones, are inverted.
 */
import { buckets } from '../../../../base/buckets.ts';

/** For fewer numbers than this, comparing them is faster. */
const few = 4_096;
const digitBits = 16;
const digits = 2 ** digitBits;

/** Returns the indexes of the numbers, which must be finite, in ascending order of the numbers. The sort is stable. */
export function numberOrder(numbers: Float64Array): Int32Array {
  const { length } = numbers;
  let order: Int32Array = new Int32Array(length).map((_, index) => index);
  if (length < few) return order.toSorted((one, other) => numbers[one]! - numbers[other]! || one - other);
  // Adding 0 turns -0 into 0.
  const words = new Uint32Array(numbers.map(number => number + 0).buffer);
  for (let at = 0; at < words.length; at += 2) {
    const isNegative = words[at + 1]! >>> 31 === 1;
    if (isNegative) words[at] = ~words[at]!;
    words[at + 1] = isNegative ? ~words[at + 1]! : words[at + 1]! ^ 0x8000_0000;
  }
  const digitOf = new Int32Array(length);
  for (let digit = 0; digit < 4; digit++) {
    const word = digit >> 1;
    const shift = (digit & 1) * digitBits;
    let differ = false;
    for (let index = 0; index < length; index++) {
      digitOf[index] = (words[2 * index + word]! >>> shift) & (digits - 1);
      differ ||= digitOf[index] !== digitOf[0];
    }
    if (differ) order = buckets(digitOf, digits, order).items;
  }
  return order;
}
