/**
 * The liveness phase of a run. It follows the final reads, because a new write could repair a divergence before they see it.
 */
import type { NodeName } from '../../base/names.ts';
import { messageOf } from '../../client/client.ts';
import { probeEarlierWrites } from '../../generator/earlier-writes.ts';
import { isSatisfied, type ProbeOptions, runProbe } from '../../generator/run-probe.ts';
import type { Invocation } from '../../history/event.ts';
import { type LivenessRecord, noObservations, type QuorumRecord } from '../../history/liveness.ts';
import { isWrite, readFunctionsOf } from '../../workloads/writes.ts';
import { damagedIn } from '../damaged.ts';
import { notConnected } from '../interpreter/connection.ts';
import type { GraceMs } from '../late-timers.ts';
import type { Attendee } from '../mix/meeting.ts';
import type { PlannedRun } from '../plan.ts';
import type { SafetyOutcome } from '../safety-act.ts';
import { Asker } from '../self-test/asker.ts';
import type { Stage } from '../stage.ts';
import type { Activity } from './activity.ts';
import { declaredProbe } from './declared-probe.ts';
import { defaultProbe } from './default-probe.ts';
import { runDrain } from './drain.ts';
import { Promptness } from './promptness.ts';
import { proveQuorum, quorumGroups } from './quorum.ts';

export interface LivenessOptions extends Stage, Pick<PlannedRun, 'system'> {
  readonly activity: Activity;
  readonly safety: SafetyOutcome;
  readonly isHealed: boolean;
  /** Whether the final reads agreed before their deadline. */
  readonly agreed: boolean;
  readonly graceMs: GraceMs;
}

interface Liveness extends Pick<Promptness, 'isStuck'> {
  readonly record: LivenessRecord;
  /** Present if this run can make the quorum proof. */
  readonly prover?: Prover;
}

interface Prover {
  readonly hasData: boolean;
  prove(): Promise<QuorumRecord>;
}

/**
 * Probes the store, unless `options` is null, and waits for the other runs on the cluster. One of them then makes the quorum proof.
 * A probe that was interrupted leaves no record.
 */
export async function checkLiveness(
  options: LivenessOptions | null,
  mix: Attendee,
): Promise<{ readonly isStuck: boolean; readonly error?: string }> {
  await using asker = options && askerFor(options);
  const own = options && asker && (await probeStore(options, asker));
  const isComplete = options?.signal.aborted === false;
  // Checking a history blocks the thread, and pausing nodes would disturb the final reads of other workloads.
  const proof = await mix.together(own?.prover, async all => {
    const prover = all.find(each => each?.hasData) ?? all.find(Boolean);
    return await prover?.prove().then(
      quorum => ({ prover, quorum }),
      (error: unknown) => ({ prover, error: `the quorum proof could not be completed: ${messageOf(error)}` }),
    );
  });
  if (!own || !isComplete) return { isStuck: own?.isStuck ?? false };
  if (proof && proof.prover === own.prover) {
    const record = 'quorum' in proof ? { ...own.record, quorum: proof.quorum } : own.record;
    if (!options.signal.aborted) options.recorder.liveness(record);
    return { isStuck: false, ...('error' in proof && { error: proof.error }) };
  }
  const skipped = 'that takes replicas that agree, and a workload whose writes every node shows';
  const isMissed = !proof && options.plan.quorum === 'required';
  options.recorder.liveness({ ...own.record, ...(isMissed && { quorum: { basis: 'required', turns: [], skipped } }) });
  return own;
}

function askerFor({ open, clock, signal, plan: { operationTimeoutMs } }: Stage): Asker {
  return new Asker({ connect: open.connect.bind(open), recorder: null, clock, signal, operationTimeoutMs });
}

async function probeStore(options: LivenessOptions, asker: Asker): Promise<Liveness> {
  const { workload, safety, recorder } = options;
  recorder.phase('liveness');
  const readFunctions = readFunctionsOf(workload, safety.keys);
  await drainBacklog(options);
  const promptness = new Promptness(options.clock, options.plan.convergenceDeadlineMs);
  const { status, probing, ...observations } = await observe({ ...options, asker }, readFunctions, promptness);
  const record = { status, readFunctions, ...observations };
  const prover = probing && proverOf(options, probing, record);
  return { record, isStuck: promptness.isStuck, ...(prover && { prover }) };
}

/** Only a store that works with all its nodes is tried with fewer. */
function proverOf(options: LivenessOptions, probing: ProbeOptions, record: LivenessRecord): Prover | undefined {
  const { plan, workload, open, activity, agreed, signal } = options;
  const { leaders } = activity;
  const { visibility, writes, rejected = [], hung = [] } = record;
  const isWanted =
    plan.quorum === 'required' ||
    (plan.quorum === 'auto' && leaders.hasSeenFault && quorumGroups(open.cluster).length > 0);
  const works =
    writes.some(({ result }) => result === 'ok') && isSatisfied(record) && rejected.length + hung.length === 0;
  if (!isWanted || !works || !agreed || visibility !== 'every-node' || signal.aborted) return undefined;
  const earlier = activity.earlier.checks(workload);
  return { hasData: earlier.length > 0, prove: () => proveQuorum({ ...options, probing, earlier, leaders }) };
}

async function drainBacklog(options: LivenessOptions): Promise<void> {
  const { plan, workload, activity, isHealed } = options;
  const last = [...activity.lastSuccess.values()].toSorted((a, b) => b.index - a.index).at(0);
  if (plan.liveness === 'waived' || !isHealed || last === undefined) return;
  const drain = workload.drain?.() ?? activity.backlog?.drain();
  if (!drain) return;
  await runDrain(options, {
    drain,
    nodes: startingWith(last.node, plan.nodes),
    firstProcess: activity.nextProcess,
    deadlineMs: Math.max(deadlines(options).writeDeadlineMs, drain.leastDeadlineMs ?? 0),
  });
}

function startingWith(first: NodeName | null, nodes: readonly NodeName[]): readonly NodeName[] {
  return nodes.toSorted((a, b) => Number(b === first) - Number(a === first));
}

async function observe(
  options: LivenessOptions & { readonly asker: Asker },
  readFunctions: readonly string[],
  promptness: Promptness,
): Promise<Omit<LivenessRecord, 'readFunctions'> & { readonly probing?: ProbeOptions }> {
  const { plan, asker, activity, safety, clock, signal } = options;
  if (plan.liveness === 'waived') return { status: 'waived', ...noObservations };
  if (!options.isHealed) return { status: 'not-healed', ...noObservations };
  const declared = declaredProbe(options);
  // A custom workload that only reads is probed with its reads.
  const onlyReads = !declared && [...activity.invoked].every(f => f !== 'txn' && readFunctions.includes(f));
  const writes = (invocation: Invocation): boolean => onlyReads || isWrite(invocation, readFunctions);
  const [last] = [...activity.lastSuccess.values()].filter(writes).toSorted((a, b) => b.index - a.index);
  if (last === undefined) return { status: 'never-wrote', ...noObservations };

  const { operationTimeoutMs, concurrency: threads } = plan;
  const lastWrite = { f: last.f, key: last.key, value: last.value };
  const probe =
    declared?.probe ??
    defaultProbe({ generator: safety.generator, threads, isWrite: writes, lastWrite, activity, clock });
  const isShared = declared?.isReplicated === true && !probe.isConsumed && !plan.mayDiverge;
  asker.nextProcess = activity.nextProcess;
  let fresh = activity.greatestNumber;
  const probing: ProbeOptions = {
    probe,
    nodes: startingWith(last.node, plan.nodes),
    visibility: isShared ? 'every-node' : 'some-node',
    readers: servingNodes(options, isShared),
    // Where the workload also reads, a node that served clients may be a read-only replica.
    writers: readFunctions.length === 0 && activity.finalReaders.size === 0 ? servingNodes(options, false) : [],
    send: (node, invocation) =>
      promptness.time(
        node,
        asker.ask(node, invocation).then(
          ({ completion, isLate }) => (isLate ? { ...completion, errorCode: 'timeout' as const } : completion),
          (error: unknown) => notConnected(messageOf(error)),
        ),
      ),
    fresh: () => ++fresh,
    // A borrowed probe does not know what the final reads of the workload return.
    settled: isShared && options.agreed && probe === options.workload.probe ? activity.lastFinalResult : undefined,
    ...deadlines(options),
    operationTimeoutMs,
    clock,
    signal,
  };
  const observations = await runProbe(probing);
  const { sample, nodes } = activity.successes.matching(writes);
  for (const rewritten of sample) activity.earlier.seeLate(rewritten);
  const intact = new Set([...nodes].filter(node => !damagedIn(options).includes(node)));
  // The operations of a workload without a probe may block by design.
  const further = declared && (await probeEarlierWrites(probing, observations, { sample, nodes: intact }));
  return { status: 'probed', ...observations, ...further, probing };
}

/** As long as the final reads wait for a silent node. Replicas that have just missed that deadline get no second write. */
function deadlines(options: LivenessOptions): Pick<ProbeOptions, 'writeDeadlineMs' | 'checkDeadlinesMs'> {
  const { convergenceDeadlineMs: unitMs } = options.plan;
  const firstMs = options.graceMs() + unitMs;
  return {
    writeDeadlineMs: firstMs + 2 * unitMs,
    checkDeadlinesMs: options.agreed ? [firstMs, 2 * unitMs] : [firstMs],
  };
}

function servingNodes({ plan, workload, activity, open }: LivenessOptions, isShared: boolean): readonly NodeName[] {
  const { finalReaders, invoked } = activity;
  const readers = plan.nodes.filter(node => finalReaders.get(node));
  // `convergence` reports a node that was silent in the final reads, provided that it had been read before.
  const isReported =
    workload.checkers.includes('convergence') && (workload.readFunctions ?? []).every(f => invoked.has(f));
  const unheard = isReported
    ? []
    : plan.nodes.filter(node => activity.servesAlongside(node) && !finalReaders.has(node));
  // A single reader may be a leader, and another node may have taken over since.
  return [...(isShared && readers.length > 1 ? readers : []), ...unheard].filter(
    node => !damagedIn({ open }).includes(node),
  );
}
