/**
 * Lists the crash states of a recording. Of the cuts that leave a node with the same folder, only the last is listed, because
 * it has the most acknowledged operations.
 */
import { present } from '../../base/assert.ts';
import { addTo } from '../../base/group-by.ts';
import type { NodeName } from '../../base/names.ts';
import { type Call, changesMetadata, changesName, countBefore, type FileId, labelOf, type WriteCall } from './calls.ts';
import { pagesOf } from './folder.ts';
import { type CrashState, type DurableLog, unsynced } from './models.ts';
import { type CrashRecording, hasMappedFiles, logOf } from './recording.ts';

export interface Candidate {
  readonly state: CrashState;
  /** The same for states that look alike, also in other recordings. Plans store it. */
  readonly group: string;
  /** The calls that the group is about. */
  readonly subjects: readonly string[];
}

/** Losing a change matters once something later is durable, and a store that relies on it does so soon. */
const syncsAfterChange = 5;

interface Window {
  readonly recording: CrashRecording;
  readonly node: NodeName;
  readonly log: DurableLog;
  /** The first and the last cut. */
  readonly first: number;
  readonly last: number;
  /** The positions of the syncs that save anything. */
  readonly syncs: ReadonlySet<number>;
  readonly phaseOf: (call: Call | undefined) => string;
}

export function statesOf(recording: CrashRecording): readonly Candidate[] {
  const phaseOf = phasesIn(recording);
  return [...recording.logs].flatMap(([node, log]) => {
    const first = countBefore(log.calls, recording.from);
    const last = countBefore(log.calls, recording.to);
    const window = { recording, node, log, first, last, syncs: new Set(log.durability.linux), phaseOf };
    return [...wholeStates(window), ...tornStates(window), ...directoryStates(window), ...posixStates(window)];
  });
}

/** The end of the recording, with as little lost as it can show. */
export function lastState(recording: CrashRecording): CrashState {
  const [node = ''] = recording.logs.keys();
  const cut = countBefore(logOf(recording, node).calls, recording.to);
  return { model: hasMappedFiles(recording) ? 'unsynced-data' : 'kill', node, cut };
}

/** Loses as little, but turns the data folders back as far as a state may: to the longest pause in the first third of the calls. */
export function earlyQuietState(recording: CrashRecording): CrashState {
  const { logs, from, to } = recording;
  const all = [...logs].flatMap(([node, { calls }]) => calls.map(({ time }, cut) => ({ node, cut, time })));
  const inOrder = all.filter(({ time }) => time >= from && time < to).toSorted((one, other) => one.time - other.time);
  const early = inOrder.slice(0, Math.ceil(inOrder.length / 3));
  const pauses = early.map((next, at) => ({ ...next, pause: next.time - (early[at - 1]?.time ?? from) }));
  const { node, cut } = pauses.reduce((longest, each) => (each.pause > longest.pause ? each : longest));
  return { ...lastState(recording), node, cut };
}

/** The states at the same cut that lose less, the mildest first. */
export function milderStates(recording: CrashRecording, { model, node, cut, change = cut }: CrashState): CrashState[] {
  if (model === 'kill') return [];
  const kill: CrashState[] = hasMappedFiles(recording) ? [] : [{ model: 'kill', node, cut }];
  if (model === 'unsynced-data') return kill;
  const from = model === 'posix' ? change : change + 1;
  const later = unsynced(logOf(recording, node), cut, (call, index) => changesMetadata(call) && index >= from);
  const changes = model === 'torn-write' ? [] : later.slice(0, syncsAfterChange).toReversed();
  return [
    ...kill,
    { model: 'unsynced-data', node, cut },
    ...changes.map((each): CrashState => ({ model: 'directory', node, cut, change: each })),
  ];
}

/** The group of any state, also of one that is not listed. */
export function candidateFor(recording: CrashRecording, state: CrashState): Candidate {
  const log = logOf(recording, state.node);
  return describe({ log, syncs: new Set(log.durability.linux), phaseOf: phasesIn(recording) }, state);
}

function describe({ log, syncs, phaseOf }: Pick<Window, 'log' | 'syncs' | 'phaseOf'>, state: CrashState): Candidate {
  const { model, cut, change, shape } = state;
  const label = (index: number): string => (log.calls[index] ? labelOf(log.calls[index]) : 'nothing');
  const phase = phaseOf(log.calls[change ?? cut]);
  if (shape) return { state, subjects: [label(cut)], group: `${model}: ${shape} before ${label(cut)} (${phase})` };
  if (change === undefined) {
    const subjects = [label(cut - 1), label(cut)];
    return { state, subjects, group: `${model}: between ${subjects.join(' and ')} (${phase})` };
  }
  let count = 0;
  for (let index = change; index < cut && count <= syncsAfterChange; index++) count += Number(syncs.has(index));
  const when = count > syncsAfterChange ? 'many' : count;
  return { state, subjects: [label(change)], group: `${model}: ${label(change)}, syncs since: ${when} (${phase})` };
}

/** `kill` and `unsynced-data`. */
function* wholeStates(window: Window): Generator<Candidate> {
  const { node, log, first, last, syncs } = window;
  const canKill = !hasMappedFiles(window.recording);
  // The latest sync that an earlier write waits for.
  let unsyncedUntil = -1;
  for (let cut = 0; cut <= last; cut++) {
    const next = cut === last ? undefined : log.calls[cut];
    const changesFolder = next?.type !== 'sync';
    const changesDisk = !next || syncs.has(cut) || changesMetadata(next);
    const hasUnsynced = unsyncedUntil >= cut;
    if (cut >= first && changesFolder && canKill) yield describe(window, { model: 'kill', node, cut });
    if (cut >= first && changesDisk && (hasUnsynced || !canKill))
      yield describe(window, { model: 'unsynced-data', node, cut });
    if (next?.type === 'write') unsyncedUntil = Math.max(unsyncedUntil, present(log.durability.linux[cut]));
  }
}

/** A file is torn when it has the most unsynced pages: just before it is synced or renamed. */
function* tornStates(window: Window): Generator<Candidate> {
  const { node, log, first, last } = window;
  const writes = new Map<FileId, number[]>();
  const sizes = new Map<FileId, number>();
  const growing = new Set<number>();
  for (const [cut, call] of log.calls.slice(0, last).entries()) {
    if (call.type === 'resize') sizes.set(call.file, call.size);
    if (call.type === 'write') {
      addTo(writes, call.file, cut);
      if (call.offset + call.length > (sizes.get(call.file) ?? 0)) growing.add(cut);
      if (growing.has(cut)) sizes.set(call.file, call.offset + call.length);
    }
    if (call.type !== 'sync' && call.type !== 'rename') continue;
    const open = (writes.get(call.file) ?? []).filter(index => present(log.durability.linux[index]) >= cut);
    writes.set(call.file, open);
    if (cut < first) continue;
    const pages = new Set(open.flatMap(index => pagesOf(log.calls[index] as WriteCall)));
    const state = { model: 'torn-write', node, cut } as const;
    if (pages.size > 1) yield describe(window, { ...state, shape: 'prefix' });
    if (pages.size > 1) yield describe(window, { ...state, shape: 'gap' });
    if (open.some(index => growing.has(index))) yield describe(window, { ...state, shape: 'zeros' });
  }
}

function* directoryStates(window: Window): Generator<Candidate> {
  const { node, log, last } = window;
  for (const [change, call] of log.calls.slice(0, last).entries()) {
    if (!changesMetadata(call)) continue;
    for (const cut of cutsAfter(window, change, present(log.durability.linux[change])))
      yield describe(window, { model: 'directory', node, cut, change });
  }
}

/** Only where Linux would have saved the change, or a later one would have been lost with it. */
function* posixStates(window: Window): Generator<Candidate> {
  const { node, log, last } = window;
  const { linux, posix } = log.durability;
  for (const [change, call] of log.calls.slice(0, last).entries()) {
    if (!changesName(call)) continue;
    const cut = cutsAfter(window, change, present(posix[change])).at(-1);
    if (cut === undefined) continue;
    const isOvertaken = (): boolean => log.calls.slice(change + 1, cut).some(changesName);
    if (present(linux[change]) < cut || isOvertaken()) yield describe(window, { model: 'posix', node, cut, change });
  }
}

/** The cuts after each of the next syncs, and the last one at which the change can be lost. */
function cutsAfter({ first, last, syncs }: Window, change: number, savedBy: number): readonly number[] {
  const end = Math.min(savedBy, last);
  const next: number[] = [];
  for (let index = change + 1; index < end && next.length <= syncsAfterChange; index++)
    if (syncs.has(index)) next.push(index);
  return [...next.slice(1), end].filter(cut => cut > change && cut >= first);
}

/** The fault that was active when a call began. */
function phasesIn({ events, offset, firstCrash }: CrashRecording): Window['phaseOf'] {
  if (firstCrash) return () => 'recovery';
  const faults = events.filter(event => event.type === 'fault');
  return call => {
    const latest = faults.findLast(({ time }) => time <= (call?.time ?? Infinity) + offset.least);
    return latest?.phase === 'begin' ? latest.fault.kind : 'running';
  };
}
