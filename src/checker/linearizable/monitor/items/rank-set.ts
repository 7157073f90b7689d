/**
 * A growing set of integers from 0 up to a limit, which finds the neighbours of any integer quickly. It is a tree of
 * words of 32 bits. Each bit in the upper levels says that the word below it is not empty.
 */
import { lowestSlot } from '../../configuration/bits.ts';

export class RankSet {
  private readonly levels: readonly Int32Array[];

  constructor(limit: number) {
    const levels: Int32Array[] = [];
    let words = limit;
    do {
      words = (words + 31) >>> 5;
      levels.push(new Int32Array(words));
    } while (words > 1);
    this.levels = levels;
  }

  add(number: number): void {
    let at = number;
    for (const words of this.levels) {
      const before = words[at >>> 5]!;
      words[at >>> 5] = before | (1 << (at & 31));
      if (before !== 0) return;
      at >>>= 5;
    }
  }

  /** Returns the greatest member that is not above `number`, or -1. */
  atOrBelow(number: number): number {
    const { levels } = this;
    let at = number + 1;
    for (let level = 0; level < levels.length; level++) {
      const word = levels[level]![at >>> 5] ?? 0;
      const lower = word & ((1 << (at & 31)) - 1);
      if (lower === 0) {
        at >>>= 5;
        continue;
      }
      let found = ((at >>> 5) << 5) | (31 - Math.clz32(lower));
      while (level-- > 0) found = (found << 5) | (31 - Math.clz32(levels[level]![found]!));
      return found;
    }
    return -1;
  }

  /** Returns the least member that is above `number`, or -1. */
  above(number: number): number {
    const { levels } = this;
    let at = number;
    for (let level = 0; level < levels.length; level++) {
      const word = levels[level]![at >>> 5] ?? 0;
      const higher = word & (-2 << (at & 31));
      if (higher === 0) {
        at >>>= 5;
        continue;
      }
      let found = lowestSlot(higher, at >>> 5);
      while (level-- > 0) found = lowestSlot(levels[level]![found]!, found);
      return found;
    }
    return -1;
  }
}
