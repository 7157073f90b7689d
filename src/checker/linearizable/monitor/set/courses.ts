/**
 * The courses that a bit may have taken so far. `presence.ts` explains what they are, and when one is as good as
 * another.
 *
 * They are records of small integers in one array. The flips of a course are linked lists, which share their common
 * parts.
 */
import { Chain } from './chain.ts';

/** If there are more courses than this, the search decides. */
const most = 64;
/** It also decides if more comparisons are needed than `always`, plus `perEvent` for each event. */
const comparisons = { perEvent: 64, always: 100_000 };

/** The offsets within a record. `owed` and `debts` have two numbers each, for the values 0 and 1. */
const [bit, due, owed, debts, trail] = [0, 1, 2, 4, 6] as const;
const width = 7;

export class Courses {
  size = 0;
  /** How many comparisons are still allowed. */
  private left = 0;
  /** There is room for twice as many courses, because each may be copied before `prune`. */
  private readonly numbers = new Int32Array((most * 2 + 1) * width);
  /** The ranks of the flips that a course owes, the latest one first. */
  private readonly owing = new Chain();
  /** Twice the rank of each flip, plus 1 if it was owed. */
  private readonly flipped = new Chain();

  /** Starts again with one course, in which the bit is 0. `events`: the number of events that will follow. */
  begin(firstDue: number, events: number): void {
    this.left = comparisons.always + comparisons.perEvent * events;
    this.owing.clear();
    this.flipped.clear();
    this.numbers.fill(0, 0, width);
    this.numbers[due] = firstDue;
    this.size = 1;
  }

  get areTooMany(): boolean {
    return this.size > most || this.left < 0;
  }

  bit(course: number): number {
    return this.numbers[course * width + bit]!;
  }

  /** The rank by which the bit must flip. */
  due(course: number): number {
    return this.numbers[course * width + due]!;
  }

  /** How many flips to this value the course owes. */
  debts(course: number, value: number): number {
    return this.numbers[course * width + debts + value]!;
  }

  /** Flips the bit. `next`: the rank by which it must flip back. */
  flip(course: number, { rank, isOwed, next }: { rank: number; isOwed: boolean; next: number }): void {
    const { numbers } = this;
    const at = course * width;
    const value = 1 - numbers[at + bit]!;
    if (isOwed) {
      numbers[at + owed + value] = this.owing.push(rank, numbers[at + owed + value]!);
      numbers[at + debts + value] = numbers[at + debts + value]! + 1;
    }
    numbers[at + bit] = value;
    numbers[at + due] = next;
    numbers[at + trail] = this.flipped.push(isOwed ? rank * 2 + 1 : rank * 2, numbers[at + trail]!);
  }

  /** Lets a write that was called at `call` make the oldest owed flip that it can make. Returns false if there is none. */
  pay(course: number, value: number, call: number): boolean {
    const { numbers } = this;
    const at = course * width;
    if (numbers[at + debts + value] === 0) return false;
    const paid = this.owing.withoutLowest(numbers[at + owed + value]!, call);
    if (paid === -1) return false;
    numbers[at + owed + value] = paid;
    numbers[at + debts + value] = numbers[at + debts + value]! - 1;
    return true;
  }

  /** Copies a course, and returns the copy. */
  copy(course: number): number {
    this.numbers.copyWithin(this.size * width, course * width, (course + 1) * width);
    return this.size++;
  }

  /** Removes a course. The last one gets its number. */
  remove(course: number): void {
    const last = --this.size;
    this.numbers.copyWithin(course * width, last * width, (last + 1) * width);
  }

  /**
   * Removes each course for which another one is as good. `oldest`: by value, the call of the completed write that has
   * been open for the longest time.
   */
  prune(oldest: readonly [number, number]): void {
    this.left -= this.size * this.size;
    for (let course = this.size - 1; course >= 0; course--) {
      for (let other = 0; other < this.size; other++) {
        if (other === course || !this.isAsGood(other, course, oldest)) continue;
        this.remove(course);
        break;
      }
    }
  }

  /** Writes the flips of a course into `into`, in order, and returns their number. */
  flips(course: number, into: Int32Array): number {
    const { flipped } = this;
    const last = this.numbers[course * width + trail]!;
    let count = 0;
    for (let link = last; link !== 0; link = flipped.next(link)) count++;
    let place = count;
    for (let link = last; link !== 0; link = flipped.next(link)) into[--place] = flipped.value(link);
    return count;
  }

  private isAsGood(one: number, other: number, oldest: readonly [number, number]): boolean {
    const { numbers } = this;
    const at = one * width;
    const than = other * width;
    if (numbers[at + bit] !== numbers[than + bit] || numbers[at + due]! < numbers[than + due]!) return false;
    if (numbers[at + debts]! > numbers[than + debts]!) return false;
    if (numbers[at + debts + 1]! > numbers[than + debts + 1]!) return false;
    return this.owesNoOlder(at, than, 0, oldest[0]) && this.owesNoOlder(at, than, 1, oldest[1]);
  }

  /** Whether each flip to this value that one course owes is matched by one that the other owes and that is no younger. */
  private owesNoOlder(at: number, than: number, value: number, oldest: number): boolean {
    const { numbers, owing } = this;
    let one = numbers[at + owed + value]!;
    let other = numbers[than + owed + value]!;
    if (one === other) return true;
    for (let more = numbers[than + debts + value]! - numbers[at + debts + value]!; more > 0; more--) {
      // Flips that are older than every open write are all equivalent.
      if (owing.value(other) <= oldest) return true;
      other = owing.next(other);
    }
    while (one !== other && owing.value(other) > oldest) {
      if (owing.value(one) < owing.value(other)) return false;
      one = owing.next(one);
      other = owing.next(other);
    }
    return true;
  }
}
