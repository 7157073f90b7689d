/**
 * Immutable linked lists of integers that share their tails. A list is the number of its first link, and 0 is the empty
 * list.
 */
import { grown } from '../../../../base/grown.ts';

export class Chain {
  private values = new Int32Array(64);
  private nexts = new Int32Array(64);
  private length = 1;

  /** Forgets all lists. */
  clear(): void {
    this.length = 1;
  }

  push(value: number, list: number): number {
    if (this.length === this.values.length) {
      this.values = grown(this.values);
      this.nexts = grown(this.nexts);
    }
    this.values[this.length] = value;
    this.nexts[this.length] = list;
    return this.length++;
  }

  value(list: number): number {
    return this.values[list]!;
  }

  next(list: number): number {
    return this.nexts[list]!;
  }

  /** Returns a descending list without its lowest value that is not below `bound`, or -1 if there is none. */
  withoutLowest(list: number, bound: number): number {
    let found = 0;
    for (let link = list; link !== 0 && this.values[link]! >= bound; link = this.nexts[link]!) found = link;
    if (found === 0) return -1;
    let [first, last] = [0, 0];
    for (let link = list; link !== found; link = this.nexts[link]!) {
      const copy = this.push(this.values[link]!, 0);
      if (last === 0) first = copy;
      else this.nexts[last] = copy;
      last = copy;
    }
    if (last === 0) return this.nexts[found]!;
    this.nexts[last] = this.nexts[found]!;
    return first;
  }
}
