/**
 * As `Spellings`, for values of a few bytes, which most are. Three numbers hold all their bytes, so nothing is compared in a loop.
 *
 * How it can mislead: this is a cache. A value displaces the one that had its slot.
 */
import { unknown } from './spellings.ts';

export const longestShort = 12;

const slotBits = 13;
/** A slot has the tag, the three numbers and the id. */
const slotLength = 5;
const mostTables = 16;

export class ShortSpellings {
  private readonly slots = new Int32Array(slotLength << slotBits);
  /** The slot that the last `find` took for its bytes. */
  private taken = 0;

  /** Returns the id of these bytes in a table, or `unknown`. At least three more bytes must follow them. */
  find(table: number, view: DataView, begin: number, end: number): number {
    const { slots } = this;
    const length = end - begin;
    const tag = length * mostTables + table;
    const head = view.getInt32(begin, true);
    const first = length < 4 ? head & ((1 << (8 * length)) - 1) : head;
    const second = length > 8 ? view.getInt32(begin + 4, true) : 0;
    const last = length > 4 ? view.getInt32(end - 4, true) : 0;
    const mixed = Math.imul(first ^ tag, 0x9e37_79b1) ^ Math.imul(second ^ last, 0x85eb_ca6b);
    const at = (Math.imul(mixed ^ (mixed >>> 15), 0x2c1b_3c6d) >>> (32 - slotBits)) * slotLength;
    this.taken = at;
    if (slots[at] === tag && slots[at + 1] === first && slots[at + 2] === second && slots[at + 3] === last)
      return slots[at + 4]!;
    slots[at] = tag;
    slots[at + 1] = first;
    slots[at + 2] = second;
    slots[at + 3] = last;
    slots[at + 4] = unknown;
    return unknown;
  }

  /** Gives an id to the bytes that the last `find` did not know. */
  add(id: number): void {
    this.slots[this.taken + 4] = id;
  }
}
