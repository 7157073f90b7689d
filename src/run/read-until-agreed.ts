/**
 * The final reads of runs and simulations: after healing, every node is asked for everything, in rounds, until all give the same answers. Each round is
 * recorded; the convergence checker judges it.
 *
 * `convergence-deadline.ts` decides when to stop. A round that took long counts only in part, because this machine may have been slow.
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
import { ConvergenceDeadline, type DeadlineOptions, type FinalReadsEnd, forTheSilent } from './convergence-deadline.ts';
import { isSilent } from './interpreter/backoff.ts';
import type { GraceMs } from './late-timers.ts';
import type { RoundOfCopies } from './own-copies.ts';
import { askClients, type ClientStage } from './stage.ts';

export interface FinalReadsOptions extends ClientStage, DeadlineOptions {
  readonly plan: ClientStage['plan'] & DeadlineOptions['plan'];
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
  readonly recordCopies?: () => Promise<RoundOfCopies>;
  /** The nodes that need not respond. `isOverdue`: the convergence deadline has passed. @default none */
  readonly excusedNodes?: (isOverdue: boolean) => Promise<readonly NodeName[]>;
  /** Sees every recorded event. @default no node may leave a read to a leader */
  readonly leadership?: Leadership;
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
  /** A round that ends at this time or later is the last, unless the replicas agree and must keep doing so. */
  readonly endsAt: Nanos;
}

const realTimeLimits: RoundLimits = {
  firstPauseMs: 0,
  pauseMs: 250,
  maxFailures: 3,
  maxParts: Infinity,
  endsAt: Infinity,
};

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
  const lastAnswers = createLastAnswers(options.workload.answers);
  const deadline = new ConvergenceDeadline(options, lastAnswers);
  let { firstProcess } = options;
  let { pauseMs } = limits;
  let lookedAt = clock.now();
  for (let round = 0; !signal?.aborted; round++) {
    // A node that failed is asked for other reads first, so that in the end it was asked for all of them.
    const first = (round * limits.maxFailures) % reads.length;
    const inOrder = [...reads.slice(first), ...reads.slice(0, first)];
    const unfinished = new Set<NodeName>();
    const begunAt = clock.now();
    const isLate = () => clock.now() - begunAt >= plan.convergenceDeadlineMs * forTheSilent * nanosPerMs;
    const asked = await askEveryNode(options, {
      reads: inOrder,
      lastAnswers,
      unfinished,
      isLate,
      limits,
      firstProcess,
    });
    firstProcess = asked.nextProcess;
    const { copies, unread = [] } = (await options.recordCopies?.()) ?? {};
    const lacksCopy = unread.some(({ isOwed }) => isOwed);
    if (copies) lastAnswers.take({ time: clock.now(), copies });
    const excused = await options.excusedNodes?.(deadline.isOverdue);
    if (excused) wanted = { ...wanted, nodes: wanted.nodes.filter(node => !excused.includes(node)) };
    const isAgreed =
      unfinished.size === 0 && !lacksCopy && haveAgreed(lastAnswers, wanted) && isAccountedFor(lastAnswers, options);
    if (unfinished.size > 0 && isLate()) break;
    if (!isAgreed && clock.now() >= limits.endsAt) break;
    const missing = unansweredReads(lastAnswers, wanted);
    const isEarly = (options.graceMs?.() ?? 0) > 0 && (missing > 0 || !plan.mayDiverge);
    const longestRoundMs = limits.maxFailures * plan.operationTimeoutMs + pauseMs;
    const durationMs = isEarly ? 0 : Math.min((clock.now() - lookedAt) / nanosPerMs, longestRoundMs);
    const slowestMs = missing + unfinished.size > 0 ? Infinity : asked.slowestMs;
    lookedAt = clock.now();
    const end = deadline.after({ time: lookedAt, durationMs, slowestMs, missing, lacksCopy, isAgreed });
    if (end !== null) return end;
    pauseMs = Math.max(limits.pauseMs, deadline.leastPauseMs);
    await sleep(clock, pauseMs, signal).catch(() => undefined);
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
