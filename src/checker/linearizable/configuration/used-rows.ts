/**
 * How many `info` operations of each class a configuration has used. Most configurations share their counts with many
 * others, so each row of counts is stored once and has a number.
 *
 * Classes that can no longer be noticed are dropped from a row. Configurations that differ only in these become equal.
 */
import { present } from '../../../base/assert.ts';

/** The number of the empty row. */
export const nothingUsed = 0;

/** Pairs of class and count, in one list. Classes ascend, and no count is 0. */
export type UsedCounts = readonly number[];

/** See `InfoClass`. */
interface Counted {
  readonly until: number;
  readonly worth?: number;
}

interface Row {
  readonly counts: UsedCounts;
  readonly total: number;
  /** The first rank after which a class can be dropped. */
  readonly until: number;
}

export class UsedRows {
  private readonly rows: Row[] = [{ counts: [], total: 0, until: Infinity }];
  private readonly ids = new Map<string, number>([['', nothingUsed]]);
  private readonly classes: readonly Counted[];

  constructor(classes: readonly Counted[]) {
    this.classes = classes;
  }

  get size(): number {
    return this.rows.length;
  }

  counts(id: number): UsedCounts {
    return present(this.rows[id]).counts;
  }

  /** How many operations of one class have been used. */
  count(id: number, infoClass: number): number {
    if (id === nothingUsed) return 0;
    const counts = this.counts(id);
    for (let at = 0; at < counts.length && counts[at]! <= infoClass; at += 2) {
      if (counts[at] === infoClass) return counts[at + 1]!;
    }
    return 0;
  }

  total(id: number): number {
    return present(this.rows[id]).total;
  }

  /** Returns the row with one more operation of this class. */
  plus(id: number, infoClass: number): number {
    const counts = [...this.counts(id)];
    let at = 0;
    while (at < counts.length && counts[at]! < infoClass) at += 2;
    if (counts[at] === infoClass) counts[at + 1] = counts[at + 1]! + 1;
    else counts.splice(at, 0, infoClass, 1);
    return this.intern(counts);
  }

  /** Returns the row without the classes that cannot be noticed from this rank on. */
  forgetting(id: number, at: number): number {
    if (present(this.rows[id]).until >= at) return id;
    return this.changed(id, (infoClass, count) => (this.classes[infoClass]!.until >= at ? count : 0));
  }

  /** Returns the row with other counts for the same classes. */
  changed(id: number, countOf: (infoClass: number, count: number) => number): number {
    const counts = this.counts(id);
    const changed: number[] = [];
    for (let at = 0; at < counts.length; at += 2) {
      const count = countOf(counts[at]!, counts[at + 1]!);
      if (count > 0) changed.push(counts[at]!, count);
    }
    return this.intern(changed);
  }

  /** Whether `one` has used no more of any class than `other`. */
  atMost(one: number, other: number): boolean {
    if (one === other || one === nothingUsed) return true;
    const { counts: few, total } = this.rows[one]!;
    const { counts: many, total: limit } = this.rows[other]!;
    if (total > limit) return false;
    let at = 0;
    for (let index = 0; index < few.length; index += 2) {
      while (at < many.length && many[at]! < few[index]!) at += 2;
      if (many[at] !== few[index] || many[at + 1]! < few[index + 1]!) return false;
    }
    return true;
  }

  intern(counts: UsedCounts): number {
    const name = counts.join(' ');
    const known = this.ids.get(name);
    if (known !== undefined) return known;
    let total = 0;
    let until = Infinity;
    for (let at = 0; at < counts.length; at += 2) {
      total += counts[at + 1]! * (this.classes[counts[at]!]!.worth ?? 1);
      until = Math.min(until, this.classes[counts[at]!]!.until);
    }
    const id = this.rows.push({ counts, total, until }) - 1;
    this.ids.set(name, id);
    return id;
  }
}
