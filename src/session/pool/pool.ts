/**
 * Runs plans side by side, as many as the machine has room for, on clusters that stay warm.
 *
 * A *job* is a place for one run at a time, and keeps the cluster of its last run if that run has passed. Whoever waits for a warm
 * cluster goes first. A run whose problems the overload of the host explains is repeated. No other run starts meanwhile, because the
 * pool itself may have caused the overload. Every attempt is appended to the journal.
 */
import { availableParallelism } from 'node:os';
import { removeIfOwn } from '../../base/own-folder.ts';
import { type Clock, every, systemClock } from '../../base/time.ts';
import { isTrial, type Purpose } from '../../outcome/journal/execution.ts';
import type { Plan, PlannedRun } from '../../run/plan.ts';
import type { RunDirectory } from '../../run/run-directory.ts';
import { type CaseOutcome, type CasesOptions, type PlannedCase, remember, tryCase } from '../cases.ts';
import { appendRun } from '../journal/execution.ts';
import type { JournalWriter } from '../journal/journal.ts';
import { attemptMix } from '../mix/mix.ts';
import { everyOutcome, narrowedTo, withRetries } from '../mix/outcomes.ts';
import type { SessionOptions } from '../session.ts';
import { clusterKind, mustRunAlone } from './cluster-kind.ts';
import { adjustEveryMs, jobLimit } from './job-limit.ts';
import { delaySince, type LoadMeter, loadMeter, loadSince, starvationIn } from './machine-load.ts';
import { savePast } from './past.ts';
import { WarmCluster } from './warm-cluster.ts';

export interface PoolOptions extends Pick<SessionOptions, 'bail' | 'onNotice'> {
  readonly out: string;
  readonly journal?: JournalWriter;
  /** Aborting it ends the runs in order, and begins no more. */
  readonly signal: AbortSignal;
  /** How many runs stand side by side. @default as many as processors and memory allow */
  readonly jobs?: number | undefined;
  /** See `CasesOptions`. */
  readonly retries?: number;
  /** @default that of this machine */
  readonly meter?: LoadMeter;
  /** @default that of this machine */
  readonly clock?: Clock;
}

/** A run that is decided as late as possible. `planned` only tells on which cluster it would like to run. */
export interface PooledCase extends PlannedCase {
  /** Returns what is run instead, when its turn has come. */
  readonly decide?: () => PlannedRun;
  /** @default an episode */
  readonly purpose?: Purpose;
  /** Once it is aborted, a starved run is not repeated. */
  readonly noRetryAfter?: AbortSignal;
  /** Once it is aborted, the run ends its main phase and is checked as usual. If it is still starting, it is discarded. */
  readonly wrapUp?: AbortSignal;
  /** Once it is aborted, the run is stopped, and counts only if it has found something. */
  readonly discard?: AbortSignal;
  /** Whether its result must not depend on what ran before. @default false */
  readonly needsNewCluster?: boolean;
  readonly onTurn?: () => void;
  readonly onRecorded?: (directory: RunDirectory, plan: Plan) => void;
}

interface Waiting extends Pick<PooledCase, 'name' | 'planned' | 'purpose'> {
  /** See `clusterKind`. */
  readonly kind: string | null;
  readonly unwanted: AbortSignal;
  readonly admit: (job: WarmCluster | null) => void;
}

interface AttemptLimits {
  readonly discard: AbortSignal;
  readonly wrapUp: AbortSignal | undefined;
  /** The runs of the case that this attempt has. */
  readonly planned: PlannedRun;
  readonly replaces: readonly CaseOutcome[];
}

const mostAttempts = 3;
/** Runs mostly wait, but each has its clients and containers. */
const mostJobsPerProcessor = 6;

export class Pool implements AsyncDisposable {
  /** What runs now, and what each run is busy with before its clients begin. */
  readonly running = new Map<PlannedCase, string | null>();
  /** How many starved runs were repeated. */
  repeated = 0;
  /** So many runs stand side by side at most. */
  readonly mostJobs: number;
  private readonly options: PoolOptions;
  private readonly clock: Clock;
  private readonly meter: LoadMeter;
  private readonly busy = new Map<WarmCluster, PlannedRun>();
  private readonly repeating = new Set<WarmCluster>();
  private readonly closing: Promise<void>[] = [];
  /** The names of the cases that have had a turn. */
  private readonly begun = new Set<string>();
  private idle: readonly WarmCluster[] = [];
  private waiting: readonly Waiting[] = [];
  private limit: number;
  private readonly stopAdjusting: () => void;

  constructor(options: PoolOptions) {
    this.options = options;
    this.clock = options.clock ?? systemClock();
    this.meter = options.meter ?? loadMeter(this.clock);
    this.mostJobs = options.jobs ?? mostJobsPerProcessor * availableParallelism();
    this.limit = options.jobs ?? Math.ceil(availableParallelism() / 2);
    const nextLimit = jobLimit(this.meter, { first: this.limit, most: this.mostJobs });
    this.stopAdjusting = every(this.clock, adjustEveryMs, () => {
      const isStarting = [...this.running.values()].some(doing => doing !== null);
      this.limit = options.jobs ?? nextLimit({ running: this.busy.size, isStarting });
      this.admit();
    });
  }

  /** Null when it was `unwanted`, or everything was aborted, before its turn came; or when it was discarded. */
  async run(each: PooledCase, unwanted: AbortSignal): Promise<CaseOutcome | null> {
    const job = await new Promise<WarmCluster | null>(admit => {
      this.waiting = [...this.waiting, { ...each, kind: clusterKind(each.planned), unwanted, admit }];
      this.admit();
    });
    if (job === null) return null;
    each.onTurn?.();
    const shown = { ...each, planned: each.decide?.() ?? each.planned };
    const tooLate = new AbortController();
    const onWrapUp = (): void => (this.running.get(shown) === null ? undefined : tooLate.abort());
    each.wrapUp?.addEventListener('abort', onWrapUp);
    const discard = AbortSignal.any([tooLate.signal, ...(each.discard ? [each.discard] : [])]);
    let sofar: CaseOutcome | null = null;
    let limits: AttemptLimits = { discard, wrapUp: each.wrapUp, planned: shown.planned, replaces: [] };
    try {
      for (let attempt = 1; ; attempt++) {
        const { outcome: next, wasStarved } = await this.attempt(shown, job, limits);
        if (next === null) return sofar;
        for (const starved of limits.replaces) remember(starved, 'retried');
        sofar = sofar ? withRetries(sofar, { retried: limits.replaces, next }) : next;
        // A start that fails at once has not run out of time.
        const replaces: readonly CaseOutcome[] = everyOutcome(sofar).filter(
          ({ end, seconds, retry, directory }) =>
            directory !== null && (retry === 'disturbed' || (end === 'not-started' && seconds > 10 && wasStarved)),
        );
        const planned = narrowedTo(shown.planned, replaces);
        if (!planned || attempt === mostAttempts || each.noRetryAfter?.aborted) return sofar;
        // A repetition is not cut short, because it replaces a run that may have found something.
        limits = { discard, wrapUp: undefined, planned, replaces };
        this.repeated++;
        this.repeating.add(job);
      }
    } finally {
      each.wrapUp?.removeEventListener('abort', onWrapUp);
      this.running.delete(shown);
      this.busy.delete(job);
      this.repeating.delete(job);
      this.idle = [...this.idle, job];
      // Whoever gets the outcome may no longer want what waits.
      this.clock.schedule(0, () => this.admit());
    }
  }

  /** When no run is under way any more. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.stopAdjusting();
    this.meter[Symbol.dispose]();
    this.close(this.idle);
    await Promise.all(this.closing);
  }

  private async attempt(
    each: PooledCase,
    job: WarmCluster,
    { discard, wrapUp, planned: wanted, replaces }: AttemptLimits,
  ): Promise<{ outcome: CaseOutcome | null; wasStarved: boolean }> {
    const { purpose = { role: 'episode' }, name } = each;
    let isCutShort = false;
    const { clock, meter, running } = this;
    const { out, journal, bail = false, retries = 0, onNotice = () => undefined } = this.options;
    const signal = AbortSignal.any([this.options.signal, discard]);
    const before = meter.sample();
    const starvation = (): string | null => starvationIn(loadSince(before, meter));
    const run: CasesOptions['run'] = async (planned, { expect }) => {
      running.set(each, 'starting');
      if (each.needsNewCluster || planned.plan.earlier) await job.remove(onNotice);
      let waitBegan = before;
      return await attemptMix(planned, {
        ...{ out, isTrial: isTrial(purpose), signal, wrapUp, bail, starvation, expect, onNotice },
        cluster: job,
        keep: 'failures',
        onPath: path => journal?.append({ type: 'start', ...purpose, name, path: journal.pathOf(path) }),
        onRecorded: directory => each.onRecorded?.(directory, planned.plan),
        onProgress: sentence => running.get(each) !== null && running.set(each, sentence),
        hostDelay: () => ({ ...delaySince(waitBegan, meter), deadlineMs: planned.plan.convergenceDeadlineMs }),
        onEvent(event) {
          if (event.type === 'phase' && event.name === 'heal') isCutShort = wrapUp?.aborted ?? false;
          if (event.type !== 'phase' || (event.name !== 'main' && event.name !== 'final-reads')) return;
          running.set(each, null);
          waitBegan = meter.sample();
        },
      });
    };
    const isStopped = ({ end }: CaseOutcome): boolean => discard.aborted && end === 'interrupted';
    const onAttempt: CasesOptions['onAttempt'] = (outcome, earlier) => {
      // An audit has thousands of these, and the journal has their results.
      const isSpare = wanted.isExploratory === true && outcome.alongside !== undefined;
      const hasNothing =
        (isStopped(outcome) && isEmpty(outcome)) ||
        ((isTrial(purpose) || isSpare) && outcome.isClean && outcome.waived.length === 0);
      const isCut = isStopped(outcome) || (isCutShort && outcome.end !== 'interrupted');
      if (journal)
        appendRun(journal, outcome, {
          ...purpose,
          ...(outcome.plan.workload !== each.planned.plan.workload || outcome.alongside ? { replayOf: undefined } : {}),
          replaces: earlier,
          isCutShort: isCut,
          ...(isSpare && hasNothing && { isRemoved: true }),
        });
      if (hasNothing && outcome.directory !== null) removeIfOwn(outcome.directory);
      else savePast(outcome, job.past);
    };
    const outcome = await tryCase(
      { ...each, planned: wanted },
      new Map(),
      { clock, signal, retries, run, onNotice, onAttempt },
      replaces,
    );
    for (const own of everyOutcome(outcome)) remember(own, 'short');
    return {
      outcome:
        isStopped(outcome) && everyOutcome(outcome).every(({ blocking }) => blocking.length === 0) ? null : outcome,
      wasStarved: outcome.run === null && starvation() !== null,
    };
  }

  private admit(): void {
    const isUnwanted = ({ unwanted }: Waiting): boolean => unwanted.aborted || this.options.signal.aborted;
    for (const { admit } of this.waiting.filter(isUnwanted)) admit(null);
    this.waiting = this.waiting.filter(each => !isUnwanted(each));
    const warmFor = ({ planned, kind }: Waiting) => this.idle.find(job => job.suits(planned, kind));
    while (this.busy.size < this.limit && this.repeating.size === 0 && ![...this.busy.values()].some(mustRunAlone)) {
      const next =
        this.waiting.find(({ name }) => !this.begun.has(name)) ??
        this.waiting.find(each => each.purpose?.role === this.waiting[0]?.purpose?.role && warmFor(each)) ??
        this.waiting[0];
      if (next === undefined || (mustRunAlone(next.planned) && this.busy.size > 0)) break;
      const job =
        warmFor(next) ??
        this.idle.find(each => !each.isRunning) ??
        this.idle[0] ??
        new WarmCluster({ out: this.options.out, clock: this.clock });
      this.waiting = this.waiting.filter(other => other !== next);
      this.idle = this.idle.filter(other => other !== job);
      this.busy.set(job, next.planned);
      this.begun.add(next.name);
      next.admit(job);
    }
    // An idle cluster needs processor time, too.
    this.close(this.idle.slice(Math.max(0, this.limit - this.busy.size)));
  }

  private close(jobs: readonly WarmCluster[]): void {
    this.idle = this.idle.filter(job => !jobs.includes(job));
    this.closing.push(...jobs.map(job => job.remove(this.options.onNotice)));
  }
}

/** Whether the run ended before it had observed anything. */
function isEmpty({ run, blocking }: CaseOutcome): boolean {
  return blocking.length === 0 && (run?.judgement.operationCount ?? 0) === 0;
}
