/**
 * One timer, for the earliest time that was asked for. Asking for a later time does not replace it, so a loop that sets it in
 * every round makes few timers. It may therefore ring too early, and whoever hears it has to look at the clock.
 */
import type { Nanos } from './names.ts';
import { type Clock, nanosPerMs } from './time.ts';

/** Timers of Node cannot be much longer. */
const longestMs = 3_600_000;

export class WakeUp {
  private readonly clock: Clock;
  private readonly ring: () => void;
  private timer: { readonly at: Nanos; readonly cancel: () => void } | null = null;

  constructor(clock: Clock, ring: () => void) {
    this.clock = clock;
    this.ring = ring;
  }

  set(at: Nanos): void {
    if (this.timer !== null && this.timer.at <= at) return;
    this.cancel();
    const delayMs = Math.min(longestMs, Math.max(0, Math.ceil((at - this.clock.now()) / nanosPerMs)));
    const cancel = this.clock.schedule(delayMs, () => {
      this.timer = null;
      this.ring();
    });
    this.timer = { at, cancel };
  }

  cancel(): void {
    this.timer?.cancel();
    this.timer = null;
  }
}
