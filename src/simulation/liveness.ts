/** The liveness phase of an episode: after the final reads, the store must still accept a write and show it. */
import { type Clock, nanosPerMs } from '../base/time.ts';
import { finalOperations } from '../checker/convergence/final-reads.ts';
import { type EarlierWrites, probeEarlierWrites } from '../generator/earlier-writes.ts';
import { wasProcessed } from '../generator/probe.ts';
import { type ProbeOptions, runProbe } from '../generator/run-probe.ts';
import { isForeign } from '../history/event.ts';
import type { History } from '../history/history.ts';
import { type LivenessRecord, noObservations } from '../history/liveness.ts';
import type { Operation } from '../history/operation.ts';
import { inferReadFunctions, isWrite } from '../workloads/writes.ts';
import { type Clients, patienceMs } from './clients.ts';
import type { Cluster } from './cluster.ts';
import type { Episode } from './episode.ts';
import { deadlineMs } from './final-reads.ts';
import { conditionalProbe, unconditionalProbe } from './probe.ts';
import type { Timeline } from './timeline.ts';

export async function checkLiveness(cluster: Cluster, clients: Clients, episode: Episode): Promise<void> {
  const history = clients.history();
  // A function that the episode also calls with other arguments may both read and write.
  const pureReads = episode.finalReads.filter(({ f }) =>
    episode.operations.every(each => each.f !== f || (each.value ?? null) === null),
  );
  const { functions } = history.operations;
  // The only function of a store, such as one that draws a number, may serve as its final read too.
  const readFunctions = inferReadFunctions(functions, functions.length > 1 ? pureReads : []);
  const writes = [...history.operations].filter(({ f, input }) => isWrite({ f, value: input }, readFunctions));
  // A lock that was never released may rightly block every further request.
  if (functions.includes('acquire') && writes.every(({ f }) => f === 'acquire')) return;
  clients.phase('liveness');
  clients.liveness({ readFunctions, ...(await observe(cluster, clients, { episode, history, writes })) });
}

interface Past {
  readonly episode: Episode;
  readonly history: History;
  readonly writes: readonly Operation[];
}

async function observe(cluster: Cluster, clients: Clients, past: Past): Promise<Omit<LivenessRecord, 'readFunctions'>> {
  const { episode, history } = past;
  if (episode.liveness === 'waived') return { status: 'waived', ...noObservations };
  const { nodes, timeline } = cluster;
  const send: ProbeOptions['send'] = (node, invocation) =>
    new Promise(resolve => clients.send(node, invocation, resolve));
  const processed = past.writes.filter(({ outcome, output }) => wasProcessed({ type: outcome, value: output }));
  const writes = [...new Set([...processed, ...past.writes])].map(({ f, key, input }) => ({ f, key, value: input }));
  const finalReads = episode.finalReads.map(({ f, key = null, value = null }) => ({ f, key, value }));
  const probe =
    unconditionalProbe({ writes, finalReads, nodes, send }) ?? (processed.length > 0 ? conditionalProbe(writes) : null);
  if (probe === null) return { status: 'never-wrote', ...noObservations };

  const finals = finalOperations(history);
  const readers = nodes.filter(node => finals.findLast(read => read.node === node)?.outcome === 'ok');
  const numbers = writes.flatMap(({ value }) => [value].flat(2).filter(part => typeof part === 'number'));
  let fresh = Math.ceil(numbers.reduce((most, number) => Math.max(most, number), 0));
  const state = { isOver: false };
  const options: ProbeOptions = {
    probe,
    nodes,
    send,
    visibility: probe.isConsumed ? 'some-node' : 'every-node',
    writers: [],
    readers: readers.length > 1 && !probe.isConsumed ? readers : [],
    fresh: () => ++fresh,
    clock: clockOf(timeline),
    operationTimeoutMs: patienceMs,
    writeDeadlineMs: deadlineMs,
    // A write may lose against one whose clock was ahead, so the second follows soon.
    checkDeadlinesMs: [patienceMs, deadlineMs],
  };
  // Functions without a `rewrite` may block by design.
  const earlier = earlierWrites(probe.rewrite ? past.writes : []);
  const probing = runProbe(options)
    .then(async observed => ({ ...observed, ...(await probeEarlierWrites(options, observed, earlier)) }))
    .finally(() => (state.isOver = true));
  const [observations] = await Promise.all([probing, cluster.advance(Number.POSITIVE_INFINITY, () => state.isOver)]);
  return { status: 'probed', ...observations };
}

/** One successful write for each function and key. */
function earlierWrites(writes: readonly Operation[]): EarlierWrites {
  const accepted = writes.filter(({ outcome }) => outcome === 'ok');
  const distinct = new Map(accepted.map(({ f, key, input }) => [JSON.stringify([f, key]), { f, key, value: input }]));
  return { nodes: new Set(accepted.flatMap(({ node }) => node ?? [])), sample: [...distinct.values()] };
}

/** What a test asserts of a history. */
export interface Expected {
  /** Whether the nodes share their data. */
  readonly isReplicated: boolean;
  /** Under a custom model, a write need not change what reads return. */
  readonly hasCustomModel: boolean;
}

/** An episode is probed before its checkers are named, so demands that they do not make are dropped afterwards. */
export function withExpectedVisibility(history: History, { isReplicated, hasCustomModel }: Expected): History {
  const { liveness } = history;
  // The history of a real run names its workload, which has decided already.
  if (!liveness || !isForeign(history.header) || liveness.probe.visibility === 'none') return history;
  const isShown = liveness.probe.checks.some(({ result }) => result === 'ok');
  if (isReplicated && (isShown || !hasCustomModel)) return history;
  const visibility = hasCustomModel ? 'none' : 'some-node';
  return { ...history, liveness: { ...liveness, probe: { ...liveness.probe, visibility } } };
}

function clockOf(timeline: Timeline): Clock {
  return {
    now: () => timeline.nowMs * nanosPerMs,
    schedule(delayMs, callback) {
      let pending: (() => void) | null = callback;
      timeline.at(timeline.nowMs + delayMs, () => pending?.());
      return () => void (pending = null);
    },
  };
}
