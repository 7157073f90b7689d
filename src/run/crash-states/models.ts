/** What a crash may take from a node, by model. docs/guides/crash-states.md describes the models and their sources. */
import { present } from '../../base/assert.ts';
import type { NodeName } from '../../base/names.ts';
import { Random } from '../../base/random.ts';
import type { CrashModel, tearShapes } from '../../fault/kinds/crash-state.ts';
import { type Call, type CallLog, changesMetadata, changesName, type FileId, type WriteCall } from './calls.ts';
import type { Durability, FileSystem } from './durability.ts';
import { type Loss, noLoss, pagesOf, type Tear } from './folder.ts';

/** One state of a recording. It is plain JSON, and part of a saved plan. */
export interface CrashState {
  readonly model: CrashModel;
  /** The node whose calls give the instant, and the only one that loses more than unsynced writes. */
  readonly node: NodeName;
  /** How many of its calls have run. */
  readonly cut: number;
  /** For `directory` and `posix`: the position of the first change that is lost. */
  readonly change?: number;
  /** For `torn-write`, which tears the file of the next call. */
  readonly shape?: (typeof tearShapes)[number];
}

export interface DurableLog extends CallLog {
  readonly durability: Durability;
}

type Model = (log: DurableLog, state: Omit<CrashState, 'node' | 'model'>) => Loss;

export const models: Readonly<Record<CrashModel, Model>> = {
  kill: () => noLoss,

  'unsynced-data': (log, { cut }) => ({ calls: new Set(unsyncedWrites(log, cut)) }),

  'torn-write'(log, { cut, shape = 'gap' }) {
    const { file } = present(log.calls[cut]);
    const writes = unsyncedWrites(log, cut);
    const torn = writes.filter(index => log.calls[index]?.file === file);
    return { calls: new Set(writes.filter(index => log.calls[index]?.file !== file)), tear: tear(log, torn, shape) };
  },

  // One state follows the rules of one file system.
  directory: (log, state) => directoryLoss(log, state, fileSystemsOf(log, state)[0]),

  posix({ durability }, { cut, change = cut }) {
    const calls = new Set([change]);
    for (const [index, needs] of durability.needs)
      if (index < cut && needs.some(needed => calls.has(needed))) calls.add(index);
    return { calls };
  },
};

/** The file system has last committed just before the call `change`. */
export function directoryLoss(
  log: DurableLog,
  { cut, change = cut }: Pick<CrashState, 'cut' | 'change'>,
  fileSystem: FileSystem,
): Loss {
  const savedBy = log.durability[fileSystem];
  const logged = fileSystem === 'btrfs' ? loggedNames(log, { cut, change }) : new Set();
  const isLost = (call: Call, index: number): boolean =>
    changesMetadata(call) && index >= change && present(savedBy[index]) >= cut && !logged.has(index);
  return { calls: new Set([...unsyncedWrites(log, cut), ...unsynced(log, cut, isLost)]) };
}

/** Once btrfs has synced a file or folder, its later renames and deletions enter the log too, and any sync saves them. */
function loggedNames({ calls, durability }: DurableLog, { cut, change }: { cut: number; change: number }): Set<number> {
  const synced = new Set<FileId>();
  const waiting: number[] = [];
  const saved = new Set<number>();
  for (let index = change; index < cut; index++) {
    const call = present(calls[index]);
    if (call.type === 'sync') {
      synced.add(call.file);
      for (const each of waiting.splice(0)) saved.add(each);
    } else if (changesName(call) && call.type !== 'create') {
      const isFromLogged = call.type !== 'link' && synced.has(call.at.folder);
      if (isFromLogged || synced.has(call.file)) waiting.push(index);
    }
  }
  // This also reaches those that are added meanwhile.
  for (const index of saved) for (const needed of durability.needs.get(index) ?? []) saved.add(needed);
  return saved;
}

/** Those that leave a `directory` state. ext4 and XFS lose the same, and btrfs is named only if neither can lose the change. */
export function fileSystemsOf(
  { durability }: DurableLog,
  { cut, change = cut }: Pick<CrashState, 'cut' | 'change'>,
): readonly [FileSystem, ...FileSystem[]] {
  const [first, ...others] = (['ext4', 'xfs'] as const).filter(each => (durability[each][change] ?? Infinity) >= cut);
  return first ? [first, ...others] : ['btrfs'];
}

/** The positions of the calls before the cut that no sync has saved on Linux. */
export function unsynced(
  { calls, durability }: DurableLog,
  cut: number,
  isWanted: (call: Call, index: number) => boolean,
): readonly number[] {
  const found: number[] = [];
  for (let index = 0; index < cut; index++)
    if (present(durability.linux[index]) >= cut && isWanted(present(calls[index]), index)) found.push(index);
  return found;
}

function unsyncedWrites(log: DurableLog, cut: number): readonly number[] {
  return unsynced(log, cut, ({ type }) => type === 'write');
}

/** `prefix` keeps the first pages, `gap` all but one, and `zeros` only the new size. */
function tear({ calls }: CallLog, writes: readonly number[], shape: NonNullable<CrashState['shape']>): Tear {
  const pages = [...new Set(writes.flatMap(index => pagesOf(calls[index] as WriteCall)))];
  // Losing only the last page would be a prefix.
  const chosen = Random.fromSeed(writes.at(-1) ?? 0).integer(0, Math.max(0, pages.length - 2));
  const kept = { prefix: pages.slice(0, chosen + 1), gap: pages.toSpliced(chosen, 1), zeros: [] }[shape];
  return { calls: new Set(writes), keptPages: new Set(kept), keepsSize: shape === 'zeros' };
}
