/** A proven recording: the file calls of all nodes and the history, on one time line. Crash states are cut from it. */
import { createHash } from 'node:crypto';
import { present } from '../../base/assert.ts';
import type { Nanos, NodeName } from '../../base/names.ts';
import type { HistoryEvent } from '../../history/event.ts';
import type { ClockOffset } from '../../runtime/crash-states.ts';
import { IncompleteLog, type NodeLog, readLog } from './call-log.ts';
import { countBefore } from './calls.ts';
import { durabilityOf } from './durability.ts';
import { type Loss, layoutAt, noLoss } from './folder.ts';
import { type CrashState, type DurableLog, models } from './models.ts';
import { firstDifference } from './proof.ts';

/** Everything but the logs. It is plain JSON. */
export interface RecordingFacts {
  readonly subnet: string;
  readonly events: readonly HistoryEvent[];
  readonly offset: ClockOffset;
  /** Set if this is the recovery from a crash state, at which the history ends. */
  readonly firstCrash?: { readonly time: Nanos; readonly group: string; readonly description: string };
}

export interface CrashRecording extends RecordingFacts {
  readonly bytes: ReadonlyMap<NodeName, Buffer>;
  readonly logs: ReadonlyMap<NodeName, DurableLog>;
  /** The times of the logs between which the cluster may be cut. */
  readonly from: Nanos;
  readonly to: Nanos;
  /** Names a file that a node has changed outside its data folder. It may be a log, or state that is not turned back. */
  readonly changedOutside: string | undefined;
}

/** It holds no data, and a real crash leaves a stale one too. PostgreSQL syncs the one of its socket. */
const lockFile = /\.(?:lock|pid)$/;

/** Returns why the logs cannot be trusted, if so. */
export function provenRecording(facts: RecordingFacts, bytes: ReadonlyMap<NodeName, Buffer>): CrashRecording | string {
  const logs = new Map<NodeName, DurableLog>();
  const workload = workloadTimes(facts);
  let { from, to } = facts.firstCrash ? { from: 0, to: Infinity } : workload;
  let changedOutside: string | undefined;
  for (const [node, own] of bytes) {
    const log = provenLog(own);
    if (typeof log === 'string') return `${node} ${log}`;
    // People have installed their store long before the power fails.
    const installedAt = facts.firstCrash ? log.startedAt : workload.beganAt;
    const outside = log.syncedOutside.find(({ time, path }) => time >= installedAt && !lockFile.test(path));
    if (outside) return `${node} keeps state outside its data folder, in ${outside.path}`;
    const changed = log.changedOutside.findLast(path => !lockFile.test(path));
    if (changed !== undefined) changedOutside = `${node} changes files outside its data folder, such as ${changed}`;
    const { calls, files } = log;
    logs.set(node, { calls, files, durability: durabilityOf(log, countBefore(calls, installedAt)) });
    from = Math.max(from, log.startedAt);
    to = Math.min(to, log.endedAt);
  }
  if (from === Infinity) return 'an operation of the workload never succeeded';
  if (from >= to) return 'the recording was full before the workload had begun';
  const hasCalls = [...logs.values()].some(({ calls }) => calls.some(({ time }) => time >= from && time < to));
  return hasCalls ? { ...facts, bytes, logs, from, to, changedOutside } : 'the store wrote nothing to its data folder';
}

function provenLog(bytes: Buffer): NodeLog | string {
  try {
    const log = readLog(bytes);
    const path = firstDifference(log);
    return path === null ? log : `changed ${path || 'its data folder'} in a way that the recording does not show`;
  } catch (error) {
    if (error instanceof IncompleteLog) return error.message;
    throw error;
  }
}

/** Cuts begin when every function has succeeded. A shorter history would test too little. */
function workloadTimes({ events, offset }: RecordingFacts): Readonly<Record<'beganAt' | 'from' | 'to', Nanos>> {
  const main = events.slice(events.findIndex(event => event.type === 'phase' && event.name === 'main'));
  const invoked = new Map<number, string>();
  const succeededAt = new Map<string, Nanos>();
  for (const event of main) {
    if (event.type === 'invoke') invoked.set(event.process, event.f);
    if (event.type === 'invoke' && !succeededAt.has(event.f)) succeededAt.set(event.f, Infinity);
    const f = event.type === 'ok' ? invoked.get(event.process) : undefined;
    if (f !== undefined && succeededAt.get(f) === Infinity) succeededAt.set(f, event.time + 1);
  }
  const beganAt = main[0]?.time ?? Infinity;
  return {
    beganAt: beganAt - offset.least,
    from: Math.max(beganAt, ...succeededAt.values()) - offset.least,
    to: (main.at(-1)?.time ?? 0) - offset.most,
  };
}

/** The last instant of a state: its node is about to make the next call. So as many operations as possible are acknowledged. */
export function instantOf({ logs, to }: CrashRecording, { node, cut }: CrashState): Nanos {
  return Math.min(to, logs.get(node)?.calls[cut]?.time ?? to);
}

/** When the history ends, as a time of the logs. */
export function historyEndOf(recording: CrashRecording, state: CrashState): Nanos {
  return recording.firstCrash?.time ?? instantOf(recording, state);
}

export interface NodeState {
  readonly node: NodeName;
  readonly log: DurableLog;
  readonly cut: number;
  readonly loss: Loss;
}

/** All nodes stop at the same instant. */
export function nodeStates(recording: CrashRecording, state: CrashState): readonly NodeState[] {
  const instant = instantOf(recording, state);
  return Array.from(recording.logs, ([node, log]) => {
    if (node === state.node) return { node, log, cut: state.cut, loss: models[state.model](log, state) };
    const cut = countBefore(log.calls, instant);
    return { node, log, cut, loss: state.model === 'unsynced-data' ? models[state.model](log, { cut }) : noLoss };
  });
}

/** The same for states with the same folders and the same acknowledged operations. */
export function digestOf(recording: CrashRecording, state: CrashState): string {
  const end = historyEndOf(recording, state) + recording.offset.least;
  const digest = createHash('sha256');
  digest.update(`${recording.events.filter(({ type, time }) => type === 'ok' && time < end).length}`);
  for (const { log, cut, loss } of nodeStates(recording, state)) {
    const tear = loss.tear && [[...loss.tear.keptPages], loss.tear.keepsSize];
    digest.update(JSON.stringify([layoutAt(log, cut, loss), tear]));
  }
  return digest.digest('hex');
}

/** Whether the logs lack writes until they are synced. Then no state is that of a mere kill. */
export function hasMappedFiles({ logs }: CrashRecording): boolean {
  return [...logs.values()].some(({ files }) => files.some(({ isMapped }) => isMapped));
}

export function logOf({ logs }: CrashRecording, node: NodeName): DurableLog {
  return present(logs.get(node), `the recording has no node ${node}`);
}
