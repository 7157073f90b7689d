/**
 * Time that jumps to the next timer whenever the process has nothing else to do. Computing and file access take no time.
 */
import { setImmediate } from 'node:timers/promises';
import { DeadlineQueue } from '../../build/base/deadline-queue.js';

const isFileRequest = name => name.startsWith('FSReq') || name.endsWith('CloseReq');
const microtasks = () => new Promise(resolve => process.nextTick(resolve));

export class VirtualTime {
  nanos = 0;
  #timers = new DeadlineQueue();

  /** A `Clock` that begins now. The callbacks of a synchronous one settle no promises, which makes them much cheaper. */
  clock({ isSynchronous = false } = {}) {
    const origin = this.nanos;
    return {
      now: () => this.nanos - origin,
      schedule: (delayMs, callback) => {
        const timer = { callback, isSynchronous };
        this.#timers.push(this.nanos + Math.ceil(Math.max(0, delayMs) * 1e6), timer);
        return () => void (timer.callback = null);
      },
    };
  }

  /** For code without promises. */
  skip(delayMs) {
    const end = { isReached: false };
    this.clock().schedule(delayMs, () => (end.isReached = true));
    while (!end.isReached) this.#advance(() => false);
  }

  async runUntil(isDone) {
    for (await microtasks(); !isDone(); await microtasks()) {
      if (process.getActiveResourcesInfo().some(isFileRequest)) await setImmediate();
      else if (this.#timers.size > 0) this.#advance(isDone);
      else throw new Error('the command waits for something that is not simulated');
    }
  }

  #advance(isDone) {
    while (this.#timers.size > 0 && !isDone()) {
      const { deadline, item } = this.#timers.pop();
      if (item.callback === null) continue;
      this.nanos = deadline;
      item.callback();
      if (!item.isSynchronous) return;
    }
  }
}
