/**
 * Simulated time: what is due, in order. Things that are due at the same time happen in the order in which they were planned.
 *
 * Between two of them, code that waits for promises goes on. Only promises have a turn, never the event loop: so nothing that
 * this computer does, such as reading a file, can change what happens.
 */
import { DeadlineQueue } from '../base/deadline-queue.ts';

/** How many promises, each waiting for the one before, are settled before the next thing is due. */
const longestChain = 16;

export class Timeline {
  nowMs = 0;
  /** In milliseconds. */
  private readonly queue = new DeadlineQueue<() => void>();
  private readonly hasPromises: () => boolean;

  /** `hasPromises`: whether somebody may wait for a promise. To give them all a turn takes longer than most things that are due. */
  constructor(hasPromises: () => boolean) {
    this.hasPromises = hasPromises;
  }

  at(atMs: number, run: () => void): void {
    this.queue.push(Math.max(atMs, this.nowMs), run);
  }

  /** Goes on to `endMs`, or until `isOver`. */
  async advance(endMs: number, isOver: () => boolean): Promise<void> {
    for (;;) {
      await Promise.resolve();
      for (let link = 1; link < longestChain && this.hasPromises(); link++) await Promise.resolve();
      if (isOver()) return;
      const due = this.queue.peek();
      if (due === undefined || due.deadline > endMs) {
        this.nowMs = endMs;
        return;
      }
      this.queue.pop();
      this.nowMs = due.deadline;
      due.item();
    }
  }
}
