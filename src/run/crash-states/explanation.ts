/** Explains a crash state: the last calls on each file, which of them were lost, and the sync that would have saved them. */
import { posix } from 'node:path';
import { present } from '../../base/assert.ts';
import { groupBy } from '../../base/group-by.ts';
import type { Nanos, NodeName } from '../../base/names.ts';
import { countOf, enumerate, showCount } from '../../base/text.ts';
import type { CrashModel } from '../../fault/kinds/crash-state.ts';
import { type Call, changesName } from './calls.ts';
import { lostCalls } from './lost-calls.ts';
import { type CrashState, fileSystemsOf } from './models.ts';
import { type CrashRecording, instantOf, logOf, type NodeState, nodeStates } from './recording.ts';
import { candidateFor } from './states.ts';

/** Part of the facts of a run. Times are those of its history. */
export interface ExplainedState {
  readonly model: CrashModel;
  readonly group: string;
  /** See `Fingerprint.lost`. Missing before format 5. */
  readonly lost?: readonly string[];
  readonly node: NodeName;
  readonly time: Nanos;
  /** What was lost, in a few words. */
  readonly description: string;
  /** Where the cut is, and what the model stands for. */
  readonly sentences: readonly string[];
  /** What would have made the state impossible. */
  readonly remedy: string;
  readonly files: readonly ExplainedFile[];
}

export interface ExplainedFile {
  readonly node: NodeName;
  readonly path: string;
  readonly calls: readonly ExplainedCall[];
  /** How many lost calls are not listed. */
  readonly moreLost: number;
}

export interface ExplainedCall {
  readonly time: Nanos;
  readonly text: string;
  /** `kept`: it survived without a sync. `next`: it never ran. */
  readonly fate: 'durable' | 'kept' | 'lost' | 'torn' | 'next';
}

const callsPerFile = 6;
const filesPerNode = 6;
/** So many of a node's last calls bring their files into the explanation. */
const recentCalls = 8;

const meanings: Readonly<Record<Exclude<CrashModel, 'directory'>, string>> = {
  kill: 'Killing the processes is enough for this state.',
  'unsynced-data': 'A power loss can leave this state.',
  'torn-write': 'A power loss during writeback can leave this state.',
  posix: 'POSIX allows this state, but common Linux file systems do not leave it.',
};

const fileSystemNames = { ext4: 'ext4', xfs: 'XFS', btrfs: 'btrfs' } as const;

export function explain(recording: CrashRecording, state: CrashState): ExplainedState {
  const { model, node, cut } = state;
  const log = logOf(recording, node);
  const { calls } = log;
  const meaning =
    model === 'directory'
      ? `A power loss can leave this state on ${fileSystemsOf(log, state)
          .map(each => fileSystemNames[each])
          .join(' or ')}.`
      : meanings[model];
  const nodes = nodeStates(recording, state).filter(each => each.node === node || each.loss.calls.size > 0);
  const files = nodes.flatMap(each => filesOf(each, { state, offset: recording.offset.least }));
  const [last, next] = [calls[cut - 1], calls[cut]];
  const place = [last && `after "${callInWords(last)}"`, next && `before "${callInWords(next)}"`].filter(Boolean);
  const earlier =
    recording.firstCrash && `This is a second crash, in the recovery from: ${recording.firstCrash.description}.`;
  return {
    model,
    group: candidateFor(recording, state).group,
    lost: lostCalls(recording, state),
    node,
    time: instantOf(recording, state) + recording.offset.least,
    ...lossInWords(state, calls, files),
    sentences: [...(earlier ? [earlier] : []), `All nodes stopped when ${node} was ${place.join(' and ')}.`, meaning],
    files,
  };
}

function lossInWords(
  { model, node, cut, change = cut, shape }: CrashState,
  calls: readonly Call[],
  files: readonly ExplainedFile[],
): Pick<ExplainedState, 'description' | 'remedy'> {
  if (model === 'kill')
    return { description: 'nothing was lost', remedy: 'No sync prevents this: the order of the calls must change.' };
  if (model === 'unsynced-data') {
    const damaged = files.filter(file => file.calls.some(({ fate }) => fate === 'lost'));
    const paths = enumerate([...new Set(damaged.map(({ path }) => path))], 3) || 'mapped files';
    const remedy = `A sync of ${paths} would have saved them, before the store acknowledged or relied on them.`;
    return { description: `unsynced writes to ${paths} were lost`, remedy };
  }
  const call = present(calls[change]);
  if (model === 'torn-write') {
    const kept = { prefix: 'only the first pages', gap: 'all pages but one', zeros: 'the length, but no bytes,' };
    return {
      description: `${node} kept ${kept[shape ?? 'gap']} of its unsynced writes to ${shown(call.path)}`,
      remedy: `No sync prevents this: recovery must detect an incomplete write to ${shown(call.path)}, and discard it.`,
    };
  }
  const folder = posix.dirname(call.type === 'rename' ? call.to.path : call.path);
  const synced = changesName(call) ? `the directory ${shown(folder)}/` : shown(call.path);
  const others = model === 'posix' ? 'what built on it' : 'its later unsynced changes';
  return {
    description: `${node} lost "${callInWords(call)}" and ${others}`,
    remedy: `An fsync of ${synced} right after that call would have saved it.`,
  };
}

/** The file that the state is about comes first, then those with lost calls, the latest first. */
function filesOf(
  { node, log, cut, loss }: NodeState,
  { state, offset }: { readonly state: CrashState; readonly offset: Nanos },
): readonly ExplainedFile[] {
  const callAt = (index: number): Call => present(log.calls[index]);
  const focus = node === state.node ? (state.change ?? cut) : -1;
  const end = Math.min(log.calls.length, node === state.node ? cut + 1 : cut);
  const positions = Array.from({ length: end }, (_, index) => index);
  const lost = [...loss.calls].toSorted((one, other) => other - one);
  const wanted = [...(log.calls[focus] ? [focus] : []), ...lost, ...positions.slice(-recentCalls).toReversed()];
  const byFile = groupBy(positions, index => callAt(index).file);
  const fateOf = (index: number): ExplainedCall['fate'] => {
    if (index === cut) return 'next';
    if (loss.calls.has(index)) return 'lost';
    if (loss.tear?.calls.has(index)) return 'torn';
    return callAt(index).type === 'sync' || present(log.durability.linux[index]) < cut ? 'durable' : 'kept';
  };
  return [...new Set(wanted.map(index => callAt(index).file))].slice(0, filesPerNode).map(file => {
    const all = present(byFile.get(file));
    const listed = all.filter((index, at) => index === focus || at >= all.length - callsPerFile);
    const latest = callAt(present(all.at(-1)));
    return {
      node,
      path: shown(latest.type === 'rename' ? latest.to.path : latest.path),
      calls: listed.map(index => ({
        time: callAt(index).time + offset,
        text: callInWords(callAt(index)),
        fate: fateOf(index),
      })),
      moreLost: all.filter(index => loss.calls.has(index) && !listed.includes(index)).length,
    };
  });
}

function callInWords(call: Call): string {
  const path = shown(call.path);
  if (call.type === 'write') return `write ${countOf(call.length, 'byte')} at ${showCount(call.offset)} of ${path}`;
  if (call.type === 'resize') return `resize ${path} to ${countOf(call.size, 'byte')}`;
  if (call.type === 'rename') return `rename ${path} to ${shown(call.to.path)}`;
  if (call.type !== 'sync') return `${call.type} ${path}`;
  return { data: `fdatasync ${path}`, file: `fsync ${path}`, everything: 'sync' }[call.scope];
}

/** Names may hold any byte. */
function shown(path: string): string {
  return Buffer.from(path, 'latin1')
    .toString()
    .replaceAll(/\p{Cc}/gu, '?');
}
