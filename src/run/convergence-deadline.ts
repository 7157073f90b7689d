/**
 * When the final reads of a run or simulation end.
 *
 * A slow store must not be taken for one that is silent or does not converge. So the wait is counted from the last time that a node
 * responded to a read for the first time: a node that returns late has as long as the others to catch up. Rounds in which the
 * replicas agree count too, so replicas that keep diverging again reach the deadline.
 */
import type { Guarantee } from '../base/claims.ts';
import type { Nanos } from '../base/names.ts';
import { nanosPerMs } from '../base/time.ts';
import type { Ending } from '../checker/checker.ts';
import type { LastAnswers } from '../checker/convergence/last-answers.ts';
import type { Plan } from './plan.ts';
import { StallWatch, type WatchedRound } from './stall-watch.ts';

export interface DeadlineOptions {
  readonly plan: Pick<Plan, 'convergenceDeadlineMs' | 'lateDeadlineMs' | 'stableForMs' | 'isEventual' | 'mayDiverge'>;
  /** @default the first agreement is enough */
  readonly ending?: Ending;
  /** How many rounds confirm an agreement. @default 10 */
  readonly stableRounds?: number;
  /** Returns evidence that the host is overloaded, or null. Replicas that differ then get more time. */
  readonly starvation?: () => string | null;
  /** A known bug excuses replicas that differ in so many keys, so they get no time beyond the deadline. @default 0 */
  readonly excusedSplits?: number;
  /** Called after each round that leaves this guarantee in doubt beyond the deadline, if another round follows. */
  readonly onOverdue?: (guarantee: Guarantee) => void;
  /** Once it is aborted, the first agreement is enough. */
  readonly wrapUp?: AbortSignal | undefined;
}

/** `stalled`: the replicas differ, and not for lack of CPU time; see `stall-watch.ts`. */
export type FinalReadsEnd = 'agreed' | 'stalled' | 'gave-up';

interface EndedRound extends WatchedRound {
  readonly time: Nanos;
  /** How many reads have never had a response, over all nodes. */
  readonly missing: number;
  /** Whether a node did not show its own copy, although it has one. */
  readonly lacksCopy: boolean;
  readonly isAgreed: boolean;
}

/** How much longer the run waits while a response is missing altogether. */
export const forTheSilent = 3;
/** The same while replicas differ on an overloaded host. */
const forTheStarved = 4;
const usualStableMs = 6_000;
const readsWhileStable = 10;
/** Keeps the history of a long wait small. */
const overduePauseMs = 1_000;

export const usualDeadlineMs = 10_000;

/** How long replicas that differ are watched. A program that changes the deadline of a plan has chosen one. */
export function watchedForMs({ convergenceDeadlineMs, lateDeadlineMs = 0 }: DeadlineOptions['plan']): number {
  return convergenceDeadlineMs === usualDeadlineMs ? Math.max(usualDeadlineMs, lateDeadlineMs) : convergenceDeadlineMs;
}

export class ConvergenceDeadline {
  private readonly options: DeadlineOptions;
  private readonly answers: LastAnswers;
  private readonly stall: StallWatch;
  private missing = Infinity;
  private waitedMs = 0;
  private isStarved = false;
  private agreedAt: Nanos | null = null;
  private lastRoundAt: Nanos = 0;

  constructor(options: DeadlineOptions, answers: LastAnswers) {
    this.options = options;
    this.answers = answers;
    this.stall = new StallWatch(options.plan.convergenceDeadlineMs);
  }

  get isOverdue(): boolean {
    return this.waitedMs >= this.options.plan.convergenceDeadlineMs;
  }

  /** Before the next round. */
  get leastPauseMs(): number {
    if (this.agreedAt !== null) return this.stableForMs() / (this.options.stableRounds ?? readsWhileStable);
    return this.isOverdue && this.waitedMs < watchedForMs(this.options.plan) ? overduePauseMs : 0;
  }

  /** Null if another round must follow. */
  after(round: EndedRound): FinalReadsEnd | null {
    const begunAt = this.lastRoundAt + this.leastPauseMs * nanosPerMs;
    this.lastRoundAt = round.time;
    this.waitedMs = round.missing < this.missing ? 0 : this.waitedMs + round.durationMs;
    this.missing = round.missing;
    this.stall.see(this.answers, round);
    this.agreedAt = round.isAgreed ? (this.agreedAt ?? round.time) : null;
    if (this.agreedAt === null) {
      const isIncomplete = round.missing > 0 || round.lacksCopy;
      const end = this.endOfPatience(isIncomplete);
      const doubted = isIncomplete ? 'recovery' : this.stall.isSplit ? 'convergence' : 'durability';
      if (end === null && this.isOverdue) this.options.onOverdue?.(doubted);
      return end;
    }
    // The whole last round must follow the wait, or its first keys were read too early.
    const lastedMs = Math.max(0, begunAt - this.agreedAt) / nanosPerMs;
    return lastedMs >= this.stableForMs() ? 'agreed' : null;
  }

  private endOfPatience(isIncomplete: boolean): FinalReadsEnd | null {
    const { plan, starvation, excusedSplits = 0 } = this.options;
    if (this.isOverdue && this.stall.isSplit && !isIncomplete && !plan.isEventual) {
      const splits = [...this.answers.subjects.values()].filter(({ isSplit }) => isSplit);
      if (splits.length <= excusedSplits) return 'gave-up';
    }
    if (this.isOverdue) this.isStarved ||= Boolean(starvation?.());
    // Other stores have lost a write if all their replicas lack it.
    const mayBeLate = isIncomplete || this.stall.isSplit || plan.isEventual;
    if (mayBeLate && this.waitedMs < watchedForMs(plan)) return null;
    if (this.stall.isStalled) return 'stalled';
    const patience = isIncomplete ? forTheSilent : this.stall.isSplit && this.isStarved ? forTheStarved : 1;
    return this.waitedMs >= plan.convergenceDeadlineMs * patience ? 'gave-up' : null;
  }

  private stableForMs(): number {
    const { plan, ending = {}, wrapUp } = this.options;
    if (wrapUp?.aborted) return 0;
    if (plan.stableForMs !== undefined) return plan.stableForMs;
    if (plan.isEventual) return usualStableMs;
    const hasLagged = [...this.answers.subjects.values()].some(
      ({ f, lastSplit }) => f !== 'replica' && lastSplit !== null,
    );
    const mustLast = ending.mustLast || (hasLagged && ending.comparesReplicas && !ending.forbidsLag);
    return mustLast ? Math.min(usualStableMs, plan.convergenceDeadlineMs) : 0;
  }
}
