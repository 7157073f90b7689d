/**
 * The timeout of reads that return all of a workload's data, such as those of a set. They get slower as the data grows, and the run's
 * own writes must not make a healthy store look silent.
 *
 * A long timeout also delays the next request to a node that has dropped this one. So only some rounds have it, until it has helped.
 */
import type { Invocation } from '../../history/event.ts';

/** In operation timeouts. */
const longest = 8;
const roundsPerLongOne = 4;
/** The same read can take this many times as long when it is repeated. */
const margin = 2;

export function isWholeRead({ key }: Pick<Invocation, 'key'>): boolean {
  return (key ?? null) === null;
}

/** For a whole read that has succeeded after `tookMs` before. */
export function timeoutAfterWholeRead(operationTimeoutMs: number, tookMs: number): number {
  return Math.min(longest * operationTimeoutMs, Math.max(operationTimeoutMs, Math.round(margin * tookMs)));
}

/** Chooses the timeout of each round of final reads. */
export class WholeReadTimeouts {
  private readonly usualMs: number;
  private slowestMs = 0;
  private lateRounds = 0;

  constructor(operationTimeoutMs: number) {
    this.usualMs = operationTimeoutMs;
  }

  get nextMs(): number {
    const isLong = this.lateRounds % roundsPerLongOne === roundsPerLongOne - 1;
    return isLong ? longest * this.usualMs : timeoutAfterWholeRead(this.usualMs, this.slowestMs);
  }

  seeRound({ hasTimeout, slowestSuccessMs }: { hasTimeout: boolean; slowestSuccessMs: number }): void {
    this.lateRounds = hasTimeout ? this.lateRounds + 1 : 0;
    this.slowestMs = Math.max(this.slowestMs, slowestSuccessMs);
  }
}
