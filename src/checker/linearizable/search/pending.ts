/**
 * Lists of choices that have not been tried yet, in one growing array. Each choice takes two numbers: the choice, and
 * the state after it. The number of choices follows them, and its index identifies the list. A depth-first search
 * mostly uses up the newest list first, so the array grows and shrinks like a stack.
 */
import { grown } from '../../../base/grown.ts';

/** The empty list. */
export const nothing = -1;

export class Pending {
  private data = new Int32Array(1_024);
  private length = 0;

  /** Adds a choice to the list that is being built. The last one added is tried first. */
  add(choice: number, successor: number): void {
    if (this.length + 3 > this.data.length) this.data = grown(this.data);
    this.data[this.length++] = choice;
    this.data[this.length++] = successor;
  }

  /** Finishes the list that is being built, which has `count` choices, and returns it. */
  end(count: number): number {
    if (count === 0) return nothing;
    this.data[this.length] = count;
    return this.length++;
  }

  choice(list: number): number {
    return this.data[list - 2]!;
  }

  successor(list: number): number {
    return this.data[list - 1]!;
  }

  /** Returns the list without its next choice. */
  rest(list: number): number {
    const count = this.data[list]! - 1;
    if (list + 1 === this.length) this.length = count === 0 ? list - 2 : list - 1;
    if (count === 0) return nothing;
    this.data[list - 2] = count;
    return list - 2;
  }
}
