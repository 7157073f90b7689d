/**
 * How long a question is repeated. Until some operation has worked, every error may come from a store that is still starting. From then
 * on, that operation is the control, and only errors that may be temporary are waited out.
 */
import type { Nanos } from '../base/names.ts';
import { type Clock, nanosPerMs } from '../base/time.ts';
import type { Outlook } from './miss.ts';

/** For a store that is known to serve. */
const patienceMs: Readonly<Record<Outlook, number>> = {
  final: 0,
  definite: 0,
  unclear: 2_500,
  temporary: 5_000,
  silence: 2_500,
};
/** As in the self-test: a store may reject requests until it has a leader, and be unavailable for longer. */
const electionMs = 10_000;
export const usualWarmUpMs = 45_000;

export class Patience {
  /** How long the first cluster that served anything took for that. */
  firstAnswerMs: number | null = null;
  private readonly clock: Clock;
  private readonly warmUpMs: number;
  private firstOpenedAt: Nanos | null = null;
  private openedAt: Nanos = 0;
  private servedAt: Nanos | null = null;

  constructor(clock: Clock, warmUpMs = usualWarmUpMs) {
    this.clock = clock;
    this.warmUpMs = Math.max(electionMs, warmUpMs);
  }

  /** `isSame`: the store was running before, and is the one that was asked so far. */
  noteOpened({ isSame }: { readonly isSame: boolean }): void {
    if (isSame && this.firstOpenedAt !== null) return;
    this.openedAt = this.clock.now();
    this.firstOpenedAt ??= this.openedAt;
    this.servedAt = null;
  }

  /** Whether some operation has worked on this cluster. */
  get hasServed(): boolean {
    return this.servedAt !== null;
  }

  noteServed(): void {
    this.servedAt ??= this.clock.now();
    this.firstAnswerMs ??= Math.round((this.servedAt - this.openedAt) / nanosPerMs);
  }

  /** Until when a question that was first asked at `askedAt` is repeated after such a miss. It changes when the store first serves. */
  deadline(outlook: Outlook, askedAt: Nanos): Nanos {
    const waitNanos = patienceMs[outlook] * nanosPerMs;
    // An operation may need a warm-up of its own.
    if (this.servedAt !== null) return Math.max(this.servedAt, outlook === 'temporary' ? askedAt : 0) + waitNanos;
    if (this.firstAnswerMs !== null) return this.openedAt + 2 * this.firstAnswerMs * nanosPerMs + waitNanos;
    const startMs = outlook === 'temporary' || outlook === 'silence' ? this.warmUpMs : electionMs;
    return Math.max(this.openedAt + waitNanos, (this.firstOpenedAt ?? 0) + startMs * nanosPerMs);
  }
}
