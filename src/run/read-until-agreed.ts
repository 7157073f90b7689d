/**
 * The final reads of runs and simulations: after healing, every node is asked for everything, in rounds, until all give the same answers. Each round is
 * recorded; the convergence checker judges it.
 *
 * When does the run give up? A store that is slow must not be taken for one that is silent or does not converge. So the
 * patience is counted from the last time that a node answered something for the first time: whoever comes back late has as
 * long as the others to catch up. While an answer is missing altogether, the patience is three times as long, which costs
 * nothing where every node answers. And a round that took long counts only in part, because this machine may have been slow.
 *
 * An answer that comes in parts is read to its end (`Workload.readOn`), but a round does so only as long as the run waits for a silent node.
 *
 * How it can mislead: a read that goes through consensus shows what the cluster holds, not what this replica holds. So
 * systems that can show the copy of each replica are asked for it too (`replica` events).
 */
import type { Key, Nanos, NodeName, ProcessId } from '../base/names.ts';
import { nanosPerMs, sleep } from '../base/time.ts';
import type { Leadership } from '../checker/convergence/leadership.ts';
import {
  type Copies,
  createLastAnswers,
  haveAgreed,
  type LastAnswers,
  unansweredReads,
  type Wanted,
} from '../checker/convergence/last-answers.ts';
import type { Accounts } from '../generator/accounts.ts';
import type { Generator } from '../generator/generator.ts';
import { until } from '../generator/limits.ts';
import { done } from '../generator/step.ts';
import { eachThread } from '../generator/threads.ts';
import type { Workload } from '../generator/workload.ts';
import type { Invocation, InvokeEvent, PhaseName } from '../history/event.ts';
import { isSilent } from './interpreter/backoff.ts';
import type { GraceMs } from './late-timers.ts';
import type { Plan } from './plan.ts';
import { askClients, type ClientStage } from './stage.ts';
import { StallWatch } from './stall-watch.ts';

export interface FinalReadsOptions extends ClientStage {
  readonly plan: ClientStage['plan'] & Pick<Plan, 'convergenceDeadlineMs' | 'mayDiverge'>;
  readonly workload: Pick<Workload, 'finalReads' | 'readOn' | 'answers'>;
  readonly recorder: ClientStage['recorder'] & { phase(name: PhaseName): unknown };
  /** @default never aborted */
  readonly signal?: AbortSignal;
  /** The keys that were used while faults were active. */
  readonly keys: readonly Key[];
  /** What the answers must show. @default it is enough that they agree */
  readonly accounts?: Accounts | null;
  readonly firstProcess: number;
  /** Called after each round, for the nodes' own copies of the data. @default none */
  readonly recordCopies?: () => Promise<Copies['copies']>;
  /** The nodes that need not respond. `isOverdue`: the convergence deadline has passed. @default none */
  readonly excusedNodes?: (isOverdue: boolean) => Promise<readonly NodeName[]>;
  /** Sees every recorded event. @default no node may leave a read to a leader */
  readonly leadership?: Leadership;
  /** Returns evidence that the host is overloaded, or null. Replicas that differ then get more time. */
  readonly starvation?: () => string | null;
  /** @default the deadlines start at once */
  readonly graceMs?: GraceMs;
  /** @default those for real time */
  readonly rounds?: RoundLimits;
}

export interface RoundLimits {
  readonly firstPauseMs: number;
  readonly pauseMs: number;
  /** After so many failures in a row, a node is left alone until the next round: a silent one would take minutes for each. */
  readonly maxFailures: number;
  /** How many further parts of one response a round reads. A simulated node can return parts for ever without taking any time. */
  readonly maxParts: number;
  /** A round that ends at this time or later is the last, whatever the progress. */
  readonly endsAt: Nanos;
}

/** `stalled`: the replicas differ, and not for lack of CPU time; see `stall-watch.ts`. */
export type FinalReadsEnd = 'agreed' | 'stalled' | 'gave-up';

const realTimeLimits: RoundLimits = {
  firstPauseMs: 0,
  pauseMs: 250,
  maxFailures: 3,
  maxParts: Infinity,
  endsAt: Infinity,
};
/** How much longer the run waits while an answer is missing altogether. */
const forTheSilent = 3;
/** The same while replicas differ on an overloaded host. */
const forTheStarved = 4;

/** Each node is asked for everything by a client of its own; then the copies are compared; then the next round begins. */
export async function readUntilAgreed(options: FinalReadsOptions): Promise<FinalReadsEnd> {
  const { plan, recorder, clock, signal, rounds: limits = realTimeLimits } = options;
  const reads = options.workload.finalReads(options.keys);
  if (reads.length === 0) return 'agreed';
  recorder.phase('final-reads');
  if (limits.firstPauseMs > 0) await sleep(clock, limits.firstPauseMs, signal).catch(() => undefined);
  let wanted: Wanted = {
    nodes: plan.nodes,
    reads,
    defers: (node, read) => options.leadership?.defers(node, read) ?? false,
  };
  const longestRoundMs = limits.maxFailures * plan.operationTimeoutMs + limits.pauseMs;
  const lastAnswers = createLastAnswers(options.workload.answers);
  const stall = new StallWatch(plan.convergenceDeadlineMs);
  let { firstProcess } = options;
  let missing = unansweredReads(lastAnswers, wanted);
  let waitedMs = 0;
  let isStarved = false;
  let lookedAt = clock.now();
  for (let round = 0; !signal?.aborted; round++) {
    // A node that failed is asked for other reads first, so that in the end it was asked for all of them.
    const first = (round * limits.maxFailures) % reads.length;
    const inOrder = [...reads.slice(first), ...reads.slice(0, first)];
    const unfinished = new Set<NodeName>();
    const isLate = () => clock.now() - lookedAt >= plan.convergenceDeadlineMs * forTheSilent * nanosPerMs;
    const asked = await askEveryNode(options, {
      reads: inOrder,
      lastAnswers,
      unfinished,
      isLate,
      limits,
      firstProcess,
    });
    firstProcess = asked.nextProcess;
    const copies = await options.recordCopies?.();
    if (copies) lastAnswers.take({ time: clock.now(), copies });
    const excused = await options.excusedNodes?.(waitedMs >= plan.convergenceDeadlineMs);
    if (excused) wanted = { ...wanted, nodes: wanted.nodes.filter(node => !excused.includes(node)) };
    if (unfinished.size === 0 && haveAgreed(lastAnswers, wanted) && isAccountedFor(lastAnswers, options))
      return 'agreed';
    if (unfinished.size > 0 && isLate()) break;
    if (clock.now() >= limits.endsAt) break;
    const missingBefore = missing;
    missing = unansweredReads(lastAnswers, wanted);
    const isEarly = (options.graceMs?.() ?? 0) > 0 && (missing > 0 || !plan.mayDiverge);
    const roundMs = isEarly ? 0 : Math.min((clock.now() - lookedAt) / nanosPerMs, longestRoundMs);
    waitedMs = missing < missingBefore ? 0 : waitedMs + roundMs;
    lookedAt = clock.now();
    stall.see(lastAnswers, {
      durationMs: roundMs,
      slowestMs: missing + unfinished.size > 0 ? Infinity : asked.slowestMs,
    });
    if (stall.isStalled) return 'stalled';
    if (waitedMs >= plan.convergenceDeadlineMs) isStarved ||= Boolean(options.starvation?.());
    const patience = missing > 0 ? forTheSilent : stall.isSplit && isStarved ? forTheStarved : 1;
    if (waitedMs >= plan.convergenceDeadlineMs * patience) break;
    await sleep(clock, limits.pauseMs, signal).catch(() => undefined);
  }
  return 'gave-up';
}

function isAccountedFor({ subjects }: LastAnswers, { accounts }: FinalReadsOptions): boolean {
  return [...subjects.values()].every(
    ({ f, key, said }) =>
      f === 'replica' || [...said.values()].every(({ value }) => accounts?.areShownBy(value, key) ?? true),
  );
}

interface Round {
  readonly reads: readonly Invocation[];
  readonly lastAnswers: LastAnswers;
  /** Filled with the nodes whose last answer is only a part. */
  readonly unfinished: Set<NodeName>;
  /** Whether it is too late to ask for further parts. */
  readonly isLate: () => boolean;
  readonly limits: RoundLimits;
  readonly firstProcess: ProcessId;
}

/** `slowestMs` is `Infinity` if a read failed. */
async function askEveryNode(
  options: FinalReadsOptions,
  round: Round,
): Promise<{ readonly nextProcess: number; readonly slowestMs: number }> {
  const { plan, workload, signal } = options;
  const { lastAnswers, unfinished, isLate, limits, firstProcess } = round;
  const reads = round.reads.map(read => ({ read, partsLeft: limits.maxParts }));
  const asked = new Map<ProcessId, InvokeEvent>();
  const readOn: ReadOn = (read, answer) => workload.readOn?.(read, answer) ?? null;
  const inTime: ReadOn = (read, answer) => (isLate() ? null : readOn(read, answer));
  let slowestMs = 0;
  const nextProcess = await askClients(options, {
    generator: eachThread(() => untilSilent(toTheEnd(reads, inTime), limits.maxFailures)),
    threads: plan.nodes.length,
    isFailure: isSilent,
    isFinal: true,
    signal,
    firstProcess,
    onEvent(event) {
      if (event.type === 'invoke') asked.set(event.process, event);
      const { node = null, f = '', key = null, value: input, time = 0 } = asked.get(event.process) ?? {};
      if (event.type !== 'invoke')
        slowestMs = Math.max(slowestMs, isSilent(event) ? Infinity : (event.time - time) / nanosPerMs);
      if (event.type !== 'ok' || node === null) return;
      lastAnswers.take({ time: event.time, node, f, key, input, value: event.value ?? null, operation: null });
      const read = { f, key, value: input };
      options.accounts?.take(read, 'ok', event.value);
      if (readOn(read, event.value) === null) unfinished.delete(node);
      else unfinished.add(node);
    },
  });
  return { nextProcess, slowestMs };
}

type ReadOn = NonNullable<Workload['readOn']>;

interface PlannedRead {
  readonly read: Invocation;
  readonly partsLeft: number;
}

/** For one thread: each read, and those for the further parts of its answer. */
function toTheEnd(reads: readonly PlannedRead[], readOn: ReadOn, inFlight?: PlannedRead): Generator<Invocation> {
  const [first] = reads;
  const self: Generator<Invocation> = {
    next: () => (first ? { kind: 'invoke', value: first.read, next: toTheEnd(reads.slice(1), readOn, first) } : done),
    after(event) {
      if (!inFlight || event.type !== 'ok' || inFlight.partsLeft === 0) return self;
      const read = readOn(inFlight.read, event.value);
      return read ? toTheEnd([{ read, partsLeft: inFlight.partsLeft - 1 }, ...reads], readOn) : self;
    },
  };
  return self;
}

function untilSilent(reads: Generator<Invocation>, maxFailures: number): Generator<Invocation> {
  let failures = 0;
  return until(completion => {
    failures = isSilent(completion) ? failures + 1 : 0;
    return failures === maxFailures;
  }, reads);
}
