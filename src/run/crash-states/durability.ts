/**
 * Which sync makes each call durable. docs/guides/crash-states.md has the rules and their sources.
 *
 * In any doubt, a call counts as durable. That leaves out states, but invents none.
 */
import { present } from '../../base/assert.ts';
import { addTo } from '../../base/group-by.ts';
import {
  type Call,
  changesMetadata,
  changesName,
  type FileId,
  type NameCall,
  type SyncCall,
  type WriteCall,
} from './calls.ts';
import { pagesOf } from './folder.ts';

/** Each list has, for every call, the position of the sync that saves it, or `Infinity` if there is none. */
export interface Durability {
  /** As on ext4 and XFS: a sync that needs the journal saves all earlier changes of names and sizes. */
  readonly journalled: readonly number[];
  /** As on btrfs: a sync saves the names of its own file, and no others. */
  readonly perFile: readonly number[];
  /** The later of those two. */
  readonly linux: readonly number[];
  /** Only syncing a folder saves its entries. */
  readonly posix: readonly number[];
  /** For each change of a name, the earlier ones without which it makes no sense. */
  readonly needs: ReadonlyMap<number, readonly number[]>;
}

/** The first `installed` calls are durable from the beginning. */
export function durabilityOf(calls: readonly Call[], installed: number): Durability {
  const names = new Names();
  const blocks = new Blocks();
  const posix = calls.map((_, index) => (index < installed ? -1 : Infinity));
  const journalled = [...posix];
  const perFile = [...posix];
  const unsynced = new Map<FileId, number[]>();
  const journal: number[] = [];
  for (const [index, call] of calls.entries()) {
    if (index === installed) blocks.markSaved();
    if (call.type !== 'sync') {
      if (changesName(call)) names.take(call, index);
      else blocks.take(call);
      if (changesMetadata(call)) journal.push(index);
      for (const file of changesName(call) ? foldersOf(call) : [call.file]) addTo(unsynced, file, index);
      continue;
    }
    const save = (savedBy: number[], some: readonly number[]): void => saveAll(savedBy, some, { by: index, names });
    const files = call.scope === 'everything' ? [...unsynced.keys()] : [call.file];
    const own = files.flatMap(file => unsynced.get(file) ?? []);
    for (const file of files) unsynced.delete(file);
    for (const savedBy of [posix, perFile, journalled]) save(savedBy, own);
    save(perFile, names.leadingTo(call.file));
    if (blocks.needsJournal(call)) save(journalled, journal.splice(0));
  }
  const linux = journalled.map((sync, index) => Math.max(sync, present(perFile[index])));
  return { journalled, perFile, linux, posix, needs: names.needs };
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
    const removed = call.type === 'remove' ? call.file : call.type === 'rename' ? call.replaced : undefined;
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

/** `fdatasync` needs no journal, unless the file is new, or has got a new size or new blocks. */
class Blocks {
  private readonly files = new Map<FileId, { size: number; readonly pages: Set<number> }>();
  private readonly changed = new Set<FileId>();

  take(call: Exclude<Call, NameCall | SyncCall>): void {
    const file = this.files.get(call.file) ?? { size: 0, pages: new Set() };
    this.files.set(call.file, file);
    if (call.type === 'write') return this.write(call, file);
    if (call.size < file.size) file.pages.clear();
    file.size = call.size;
    this.changed.add(call.file);
  }

  markSaved(): void {
    this.changed.clear();
  }

  needsJournal({ file, scope }: SyncCall): boolean {
    const isWritten = this.files.has(file);
    return this.changed.delete(file) || scope !== 'data' || !isWritten;
  }

  private write(call: WriteCall, file: { size: number; readonly pages: Set<number> }): void {
    const pages = pagesOf(call);
    const end = call.offset + call.length;
    if (end > file.size || pages.some(page => !file.pages.has(page))) this.changed.add(call.file);
    file.size = Math.max(file.size, end);
    for (const page of pages) file.pages.add(page);
  }
}
