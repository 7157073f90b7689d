/**
 * Which sync makes each call durable. docs/guides/crash-states.md has the rules and their sources.
 *
 * A file system may commit at any time by itself, after which a sync has less to do. So a sync saves only what it must even then.
 * bench/crash-states/power-loss.mjs compares these rules with real power losses.
 */
import { present } from '../../base/assert.ts';
import { addTo } from '../../base/group-by.ts';
import { pageBytes } from '../../runtime/crash-states.ts';
import {
  type Call,
  type CallLog,
  changesMetadata,
  changesName,
  type FileId,
  type NameCall,
  type ResizeCall,
  type SyncCall,
  type WriteCall,
} from './calls.ts';
import { pagesOf } from './folder.ts';

export type FileSystem = 'ext4' | 'xfs' | 'btrfs';

/** Each list has, for every call, the position of the sync that saves it, or `Infinity` if there is none. */
export interface Durability {
  /** On both, a sync saves all changes of names and sizes up to the last one that concerns its own file. */
  readonly ext4: readonly number[];
  readonly xfs: readonly number[];
  /** A sync saves the names of its own file, and no others. */
  readonly btrfs: readonly number[];
  /** The latest of those three, where btrfs cannot have made a full commit instead. */
  readonly linux: readonly number[];
  /** Only syncing a folder saves its entries. */
  readonly posix: readonly number[];
  /** For each change of a name, the earlier ones without which it makes no sense. */
  readonly needs: ReadonlyMap<number, readonly number[]>;
}

/** The first `installed` calls are durable from the beginning. */
export function durabilityOf(log: CallLog, installed: number): Durability {
  const { calls } = log;
  const names = new Names();
  const journals = { ext4: new Journal('ext4', log), xfs: new Journal('xfs', log) };
  const posix = calls.map((_, index) => (index < installed ? -1 : Infinity));
  const [ext4, xfs, btrfs] = [[...posix], [...posix], [...posix]];
  const unsynced = new Map<FileId, number[]>();
  for (const [index, call] of calls.entries()) {
    if (call.type !== 'sync') {
      if (changesName(call)) names.take(call, index);
      journals.ext4.take(call, index);
      journals.xfs.take(call, index);
      for (const file of changesName(call) ? foldersOf(call) : [call.file]) addTo(unsynced, file, index);
      continue;
    }
    const save = (savedBy: number[], some: readonly number[]): void => saveAll(savedBy, some, { by: index, names });
    const files = call.scope === 'everything' ? [...unsynced.keys()] : [call.file];
    const own = files.flatMap(file => unsynced.get(file) ?? []);
    for (const file of files) unsynced.delete(file);
    for (const savedBy of [posix, ext4, xfs, btrfs]) save(savedBy, own);
    save(btrfs, names.leadingTo(call.file));
    save(ext4, journals.ext4.commitFor(call));
    save(xfs, journals.xfs.commitFor(call));
  }
  const commits = fullCommits(log);
  const linux = commits.map((commit, at) =>
    Math.max(present(ext4[at]), present(xfs[at]), Math.min(present(btrfs[at]), commit)),
  );
  return { ext4, xfs, btrfs, linux, posix, needs: names.needs };
}

/** For each call, the first sync after a later move, or change of a folder. btrfs may then log far more, or commit in full. */
function fullCommits({ calls, files }: CallLog): readonly number[] {
  const commits = calls.map(() => Infinity);
  let nextSync = Infinity;
  let commit = Infinity;
  for (let index = calls.length - 1; index >= 0; index--) {
    const call = present(calls[index]);
    const isMove = call.type === 'rename' && call.at.folder !== call.to.folder;
    const changesFolder = changesName(call) && files[call.file]?.kind === 'folder';
    if (call.type === 'sync') nextSync = index;
    if (isMove || changesFolder) commit = nextSync;
    commits[index] = commit;
  }
  return commits;
}

function saveAll(savedBy: number[], some: readonly number[], { by, names }: { by: number; names: Names }): void {
  const open = [...some];
  for (let index = open.pop(); index !== undefined; index = open.pop()) {
    if (savedBy[index] !== Infinity) continue;
    savedBy[index] = by;
    for (const needed of names.needs.get(index) ?? []) open.push(needed);
  }
}

function foldersOf(call: NameCall): readonly FileId[] {
  return call.type === 'rename' ? [call.at.folder, call.to.folder] : [call.at.folder];
}

function removedBy(call: NameCall): FileId | undefined {
  if (call.type === 'remove') return call.file;
  return call.type === 'rename' ? call.replaced : undefined;
}

/** The changes of names, and how they build on each other. */
class Names {
  readonly needs = new Map<number, readonly number[]>();
  private readonly lastOfFile = new Map<FileId, number>();
  private readonly lastOfEntry = new Map<string, number>();
  private readonly inFolder = new Map<FileId, number[]>();
  private readonly parents = new Map<FileId, FileId>();

  take(call: NameCall, index: number): void {
    const names = call.type === 'rename' ? [call.at, call.to] : [call.at];
    const entries = names.map(({ folder, name }) => `${folder}/${name}`);
    const removed = removedBy(call);
    const files = removed === undefined ? [call.file] : [call.file, removed];
    this.needs.set(index, [
      ...entries.flatMap(entry => this.lastOfEntry.get(entry) ?? []),
      ...files.flatMap(file => this.lastOfFile.get(file) ?? []),
      ...names.flatMap(({ folder }) => this.leadingTo(folder)),
      // Only an empty folder can be removed.
      ...((removed !== undefined && this.inFolder.get(removed)) || []),
    ]);
    for (const file of files) this.lastOfFile.set(file, index);
    for (const entry of entries) this.lastOfEntry.set(entry, index);
    for (const { folder } of names) addTo(this.inFolder, folder, index);
    for (const { folder } of names) this.parents.set(call.file, folder);
  }

  /** The last change of the file, and of each folder above it. */
  leadingTo(file: FileId): readonly number[] {
    const path = new Set<FileId>();
    for (let at: FileId | undefined = file; at !== undefined && !path.has(at); at = this.parents.get(at)) path.add(at);
    return [...path].flatMap(each => this.lastOfFile.get(each) ?? []);
  }
}

/** An ordered journal. An overwrite is not in it: it changes only the time of the file, and not always that. */
class Journal {
  private readonly open: number[] = [];
  private readonly files = new Map<FileId, { size: number; readonly pages: Set<number> }>();
  /** The last call that `fdatasync` waits for: the creation, a new size or new blocks, and for a folder any change of its entries. */
  private readonly lastOfData = new Map<FileId, number>();
  /** `fsync` also waits for the last change of a name of the file, and on XFS so does `fdatasync`. */
  private readonly lastOfName = new Map<FileId, number>();
  private readonly fileSystem: 'ext4' | 'xfs';
  private readonly log: CallLog;

  constructor(fileSystem: 'ext4' | 'xfs', log: CallLog) {
    this.fileSystem = fileSystem;
    this.log = log;
  }

  take(call: Exclude<Call, SyncCall>, index: number): void {
    if (changesMetadata(call)) this.open.push(index);
    if (!changesName(call)) {
      if (this.changesBlocks(call)) this.lastOfData.set(call.file, index);
      return;
    }
    for (const folder of foldersOf(call)) this.lastOfData.set(folder, index);
    if (call.type === 'create') this.lastOfData.set(call.file, index);
    for (const file of [call.file, removedBy(call) ?? call.file]) this.lastOfName.set(file, index);
  }

  /** Returns the calls that the sync saves. */
  commitFor(call: SyncCall): readonly number[] {
    const last = this.awaitedBy(call);
    return this.open.splice(0, this.open.findLastIndex(index => index <= last) + 1);
  }

  private awaitedBy({ file, scope }: SyncCall): number {
    const isExt4 = this.fileSystem === 'ext4';
    if (scope === 'everything' || (isExt4 && this.log.files[file]?.kind === 'folder')) return Infinity;
    const ofData = this.lastOfData.get(file) ?? -1;
    return isExt4 && scope === 'data' ? ofData : Math.max(ofData, this.lastOfName.get(file) ?? -1);
  }

  private changesBlocks(call: WriteCall | ResizeCall): boolean {
    const file = this.files.get(call.file) ?? { size: 0, pages: new Set<number>() };
    this.files.set(call.file, file);
    const { size } = file;
    if (call.type === 'resize') {
      file.size = call.size;
      if (call.size < size) for (const page of file.pages) if (page * pageBytes >= call.size) file.pages.delete(page);
      return call.size !== size;
    }
    const added = pagesOf(call).filter(page => !file.pages.has(page));
    for (const page of added) file.pages.add(page);
    file.size = Math.max(size, call.offset + call.length);
    return added.length > 0 || file.size > size;
  }
}
