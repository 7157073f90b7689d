/**
 * Tells replicas that have stopped converging from replicas that are short of CPU time.
 *
 * A missed deadline proves nothing on an overloaded host. But a replica that responds promptly is being scheduled, and one that
 * is catching up changes its responses. So only rounds of final reads count in which all replicas respond promptly and repeat the
 * same disagreement. Any change starts the count again.
 */
import type { LastAnswers } from '../checker/convergence/last-answers.ts';

/** The slowest response that still shows a replica with time to spare. */
export const promptMs = 250;
/** In convergence deadlines. The margin is for repairs that show no progress until they end, such as a snapshot transfer. */
export const stalledAfter = 2;
const leastRounds = 8;

export interface WatchedRound {
  readonly durationMs: number;
  /** `Infinity` if a response is missing. */
  readonly slowestMs: number;
}

export class StallWatch {
  private readonly deadlineMs: number;
  private disagreement = '';
  private rounds = 0;
  private stalledMs = 0;

  constructor(deadlineMs: number) {
    this.deadlineMs = deadlineMs;
  }

  get isSplit(): boolean {
    return this.disagreement !== '';
  }

  get isStalled(): boolean {
    return this.rounds >= leastRounds && this.stalledMs >= stalledAfter * this.deadlineMs;
  }

  see({ subjects }: LastAnswers, { durationMs, slowestMs }: WatchedRound): void {
    const before = this.disagreement;
    this.disagreement = [...subjects]
      .filter(([, { isSplit }]) => isSplit)
      .map(([name, { said }]) => JSON.stringify([name, Array.from(said, ([node, { number }]) => [node, number])]))
      .join();
    if (!this.isSplit || this.disagreement !== before) {
      [this.rounds, this.stalledMs] = [0, 0];
    } else if (slowestMs <= promptMs) {
      this.rounds++;
      this.stalledMs += durationMs;
    }
  }
}
