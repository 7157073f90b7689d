/**
 * Follows the cues of a schedule. While it waits for one, the schedule stands still, and afterwards jumps to the step that has the cue.
 * So the faults themselves only ever wait for their times.
 */
import { once } from 'node:events';
import type { NodeName } from '../../base/names.ts';
import { type Clock, nanosPerMs, signalAfter, sleep } from '../../base/time.ts';
import type { Cue } from '../../fault/cue.ts';
import type { ScheduledFault } from '../../fault/fault.ts';
import type { Failovers } from './failovers.ts';
import type { ScheduleTime } from './schedule-time.ts';
import type { Served, StoreWatch } from './store-watch.ts';

export interface CueOptions {
  readonly schedule: readonly ScheduledFault[];
  readonly time: ScheduleTime;
  readonly store: StoreWatch;
  readonly failovers: Failovers;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** How long the faults wait for a store that serves nothing although none is active. @default they go on at once */
  readonly outageLimitMs?: number;
  /** Called if it still serves nothing then. */
  readonly onHang: () => void;
}

/** Once elections have been timed, a cue waits for so many times the slowest of them, but at least for the shorter time. */
const patienceFactor = 2;
const leastPatienceMs = 2_000;

export class Cues {
  /** Whether clients should ignore their rate now. */
  floods = false;
  /** Whether they should stay far below it. */
  trickles = false;
  /** Whether the faults ended while they waited for the store to serve again. */
  endedInOutage = false;
  private readonly options: CueOptions;
  /** By the id of a fault. Aborted when it is in force, or has been skipped. */
  private readonly begun: ReadonlyMap<number, AbortController>;
  private slowestElectionMs: number | null = null;
  /** A store without automatic failover costs only one wait. */
  private hasWaitedInVain = false;
  private electionsSeen = 0;

  constructor(options: CueOptions) {
    this.options = options;
    this.begun = new Map(options.schedule.map(({ id }) => [id, new AbortController()]));
  }

  hasBegun(id: number): void {
    this.begun.get(id)?.abort();
  }

  /** Resolves after the last cue, or when the signal is aborted. */
  async follow(): Promise<void> {
    const { schedule, time, signal, store, outageLimitMs = 0 } = this.options;
    const steps = schedule
      .flatMap(({ beginMs, endMs, beginsOn, endsOn }) => [
        { atMs: beginMs, cue: beginsOn },
        { atMs: endMs, cue: endsOn },
      ])
      .toSorted((one, other) => one.atMs - other.atMs);
    for (const { atMs, cue } of steps) {
      if (!cue) continue;
      const fromMs = steps.findLast(step => step.atMs < atMs)?.atMs ?? 0;
      await time.until(fromMs, signal);
      if (signal.aborted || time.nowMs() >= atMs) continue;
      const mostMs = atMs - fromMs + this.patienceMs(cue);
      const servedBefore = store.servedCount;
      const waiting = this.wait(cue, { atMs, mostMs }).then(async () => {
        if (cue.everyNode && !store.hasActiveFault && store.servedCount === servedBefore) await this.endOfOutage();
      });
      await time.holdFor(waiting, mostMs + 2 * outageLimitMs);
      this.electionsSeen = store.elections;
      if (!signal.aborted) time.skipTo(atMs);
    }
    this.trickles = false;
  }

  private patienceMs({ withinMs }: Cue): number {
    if (this.slowestElectionMs === null) return this.hasWaitedInVain ? 0 : withinMs;
    return Math.min(withinMs, Math.max(leastPatienceMs, patienceFactor * this.slowestElectionMs));
  }

  private async wait(cue: Cue, { atMs, mostMs }: Record<'atMs' | 'mostMs', number>): Promise<void> {
    const { schedule, clock, store } = this.options;
    using limit = signalAfter(clock, mostMs);
    const signal = AbortSignal.any([this.options.signal, limit.signal]);
    for (const { id, beginMs } of schedule)
      if (beginMs < atMs) await aborted(AbortSignal.any([signal, (this.begun.get(id) ?? limit).signal]));

    const since = clock.now();
    this.trickles = cue.trickles === true;
    if (cue.election) {
      await this.election(signal);
      store.awaitedElections++;
      const tookMs = (clock.now() - since) / nanosPerMs;
      if (!signal.aborted) this.slowestElectionMs = Math.max(this.slowestElectionMs ?? 0, tookMs);
      else if (limit.signal.aborted && !this.hasWaitedInVain && store.elections === 0) this.giveUp();
    }
    this.floods = cue.floods === true;
    let writes = cue.writes ?? 0;
    if (writes > 0) await this.served(({ isWrite, sentAt }) => isWrite && sentAt >= since && --writes === 0, signal);
    this.floods = false;
    const servers = new Set<NodeName>();
    const hasEveryNode = ({ node, sentAt }: Served): boolean =>
      sentAt >= since && servers.add(node).size >= store.usualServers.size;
    if (cue.everyNode) await this.served(hasEveryNode, signal);
    if (cue.thenMs) await sleep(clock, cue.thenMs, signal).catch(() => undefined);
  }

  /** Another restart or election may repair a cluster that hangs, and the checks after healing would then never see that. */
  private async endOfOutage(): Promise<void> {
    const { clock, signal, outageLimitMs, onHang } = this.options;
    if (outageLimitMs === undefined || signal.aborted) return;
    using limit = signalAfter(clock, outageLimitMs);
    await this.served(() => true, AbortSignal.any([signal, limit.signal]));
    this.endedInOutage = limit.signal.aborted || signal.aborted;
    if (limit.signal.aborted) onHang();
  }

  private giveUp(): void {
    this.hasWaitedInVain = true;
    this.options.failovers.expire();
  }

  private async election(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.options;
    const since = clock.now();
    if (store.lastElected === null)
      return await this.served(
        ({ node, sentAt, isWrite }) => isWrite && sentAt >= since && !store.isCutOff(node),
        signal,
      );
    if (store.elections > this.electionsSeen) return;
    await heard(signal, done => store.onElected(done));
  }

  private served(isLast: (served: Served) => boolean, signal: AbortSignal): Promise<void> {
    return heard(signal, done => this.options.store.onServed(served => (isLast(served) ? done() : undefined)));
  }
}

/** Resolves when the listener that `listen` adds is done, or after the abort. */
async function heard(signal: AbortSignal, listen: (done: () => void) => () => void): Promise<void> {
  const done = new AbortController();
  const stopListening = listen(() => done.abort());
  await aborted(AbortSignal.any([signal, done.signal]));
  stopListening();
}

async function aborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
}
