/**
 * Reads the log that a node's wrapper wrote; see `runtime/docker/points/wrapper/call-log.c`. It begins and ends with a snapshot of the
 * real data folder.
 */
import type { Nanos } from '../../base/names.ts';
import { type Call, type CallLog, type FileId, type LoggedFile, type Name, rootFile } from './calls.ts';

export interface NodeLog extends CallLog {
  /** When the store first started. The calls before that only describe what it found. */
  readonly startedAt: Nanos;
  readonly endedAt: Nanos;
  /** The last snapshot, as the calls that would create it. */
  readonly real: CallLog;
  /** Files outside the data folder that the store has synced. */
  readonly syncedOutside: readonly { readonly time: Nanos; readonly path: string }[];
  /** Some of those that it has changed. */
  readonly changedOutside: readonly string[];
}

/** The log misses something. The message completes a sentence about the node. */
export class IncompleteLog extends Error {
  override readonly name = 'IncompleteLog';
}

export const recordTypes = [
  'started',
  'ended',
  'snapshot',
  'snapshot-end',
  'gap',
  'created',
  'linked',
  'removed',
  'renamed',
  'written',
  'resized',
  'synced',
  'attributes',
  'mapped',
  'synced-outside',
  'changed-outside',
] as const;

export const recordFlags = { dataOnly: 1, everyFile: 2, withoutName: 4 } as const;
export const recordMagic = 0x6f63;
export const headerBytes = 56;

interface LogRecord {
  readonly type: (typeof recordTypes)[number];
  readonly flags: number;
  readonly attributes: { readonly mode: number; readonly user: number; readonly group: number };
  readonly time: Nanos;
  readonly inode: bigint;
  readonly offset: number;
  readonly length: number;
  /** The path, its pattern, and what else the type has. */
  readonly texts: readonly string[];
  readonly bytes: Buffer | null;
}

const gaps: Readonly<Record<string, (path: string) => string>> = {
  asynchronous: () => 'uses asynchronous I/O (io_uring or io_submit)',
  attributes: path => `sets extended attributes on ${path}`,
  blocked: () => 'made a file call that did not return',
  fallocate: path => `moves parts of ${path} with fallocate`,
  hidden: () => 'hides its files from the wrapper; start the container as root',
  rename: path => `exchanges ${path} with another file, or moves it out of the data folder`,
  unreadable: path => `has a file that the wrapper cannot read: ${path}`,
  untraced: () => 'cannot be traced, because ptrace is forbidden in its container',
};

/** Throws `IncompleteLog`. */
export function readLog(bytes: Buffer): NodeLog {
  const own = new Replay();
  const syncedOutside: { time: Nanos; path: string }[] = [];
  const changedOutside: string[] = [];
  let real: Replay | null = null;
  let startedAt: Nanos | null = null;
  let isRunning = false;
  for (const record of recordsIn(bytes)) {
    const { type, time, texts } = record;
    const [path = '', , what = ''] = texts;
    if (type === 'gap') throw new IncompleteLog(gaps[what]?.(path) ?? what);
    if (type === 'started' && isRunning) throw new IncompleteLog('was killed in the middle of its recording');
    if (type === 'started' || type === 'ended') isRunning = type === 'started';
    if (type === 'started') startedAt ??= time;
    if (type === 'snapshot' && startedAt !== null) real = new Replay();
    if (type === 'synced-outside') syncedOutside.push({ time, path });
    if (type === 'changed-outside') changedOutside.push(path);
    if (type === 'snapshot-end' && real && startedAt !== null)
      return { calls: own.calls, files: own.files, startedAt, endedAt: time, real, syncedOutside, changedOutside };
    (real ?? own).take(record);
  }
  throw new IncompleteLog('has more data than a recording can hold, or did not finish its recording');
}

function* recordsIn(log: Buffer): Generator<LogRecord> {
  for (let at = 0; at + headerBytes <= log.length; ) {
    const header = log.subarray(at, at + headerBytes);
    const type = recordTypes[header.readUInt8(2)];
    const textEnd = at + headerBytes + header.readUInt32LE(16);
    const end = textEnd + header.readUInt32LE(20);
    if (header.readUInt16LE(0) !== recordMagic || type === undefined) throw new IncompleteLog('has a corrupt log');
    if (end > log.length) return;
    yield {
      type,
      flags: header.readUInt8(3),
      attributes: { mode: header.readUInt32LE(4), user: header.readUInt32LE(8), group: header.readUInt32LE(12) },
      time: Number(header.readBigUInt64LE(24)),
      inode: header.readBigUInt64LE(32),
      offset: Number(header.readBigUInt64LE(40)),
      length: Number(header.readBigUInt64LE(48)),
      texts: log.toString('latin1', at + headerBytes, textEnd).split('\0'),
      bytes: end > textEnd ? log.subarray(textEnd, end) : null,
    };
    at = end;
  }
}

const kindBits = 0o170000;
const kinds: Readonly<Record<number, LoggedFile['kind']>> = { 0o040000: 'folder', 0o120000: 'symbolic-link' };

/** Follows the names of the files, to turn paths and inode numbers, which are both reused, into identities. */
class Replay implements CallLog {
  readonly calls: Call[] = [];
  readonly files: LoggedFile[] = [{ kind: 'folder', target: '', attributes: [], isMapped: false }];
  private readonly byInode = new Map<bigint, FileId>();
  /** By `folder/name`. */
  private readonly entries = new Map<string, FileId>();
  private readonly texts = new Map<string, string>();
  private isInSnapshot = true;

  take(record: LogRecord): void {
    const { type, flags, offset, length, bytes } = record;
    if (type === 'snapshot-end') this.isInSnapshot = false;
    else if (type === 'created' || type === 'linked') this.addName(record);
    else if (type === 'removed' || type === 'renamed') this.removeName(record);
    else if (type === 'written') this.calls.push({ type: 'write', ...this.about(record), offset, length, bytes });
    else if (type === 'resized') this.calls.push({ type: 'resize', ...this.about(record), size: length });
    else if (type === 'attributes') this.setAttributes(this.fileOf(record), record);
    else if (type === 'mapped') this.files[this.fileOf(record)]!.isMapped = true;
    else if (type === 'synced' && flags & recordFlags.everyFile)
      this.calls.push({
        type: 'sync',
        time: record.time,
        file: rootFile,
        path: '*',
        pattern: '*',
        scope: 'everything',
      });
    else if (type === 'synced')
      this.calls.push({ type: 'sync', ...this.about(record), scope: flags & recordFlags.dataOnly ? 'data' : 'file' });
  }

  private addName(record: LogRecord): void {
    const isNew = record.type === 'created' || (this.isInSnapshot && !this.byInode.has(record.inode));
    const file = isNew ? this.newFile(record) : this.fileOf(record);
    const at = this.nameOf(record.texts[0]);
    this.entries.set(keyOf(at), file);
    this.calls.push({ type: isNew ? 'create' : 'link', ...this.about(record), at });
  }

  private removeName(record: LogRecord): void {
    const about = this.about(record);
    const at = this.nameOf(about.path);
    if (this.entries.get(keyOf(at)) !== about.file) throw changedElsewhere(about.path);
    this.entries.delete(keyOf(at));
    if (record.type === 'removed') return void this.calls.push({ type: 'remove', ...about, at });
    const [, , path = '', pattern = ''] = record.texts;
    const to = { ...this.nameOf(path), path, pattern };
    this.calls.push({ type: 'rename', ...about, at, to, replaced: this.entries.get(keyOf(to)) });
    this.entries.set(keyOf(to), about.file);
  }

  private about(record: LogRecord): Pick<Call, 'time' | 'file' | 'path' | 'pattern'> {
    const [path = '', pattern = ''] = record.texts;
    return { time: record.time, file: this.fileOf(record), path: this.shared(path), pattern: this.shared(pattern) };
  }

  private fileOf(record: LogRecord): FileId {
    const [path = ''] = record.texts;
    const known = path === '.' ? rootFile : this.byInode.get(record.inode);
    if (known !== undefined) return known;
    // It was opened with O_TMPFILE.
    if (record.flags & recordFlags.withoutName) return this.newFile(record);
    throw changedElsewhere(path);
  }

  private newFile(record: LogRecord): FileId {
    const kind = kinds[record.attributes.mode & kindBits] ?? 'file';
    const file = this.files.push({ kind, target: record.texts[2] ?? '', attributes: [], isMapped: false }) - 1;
    this.byInode.set(record.inode, file);
    this.setAttributes(file, record);
    return file;
  }

  private setAttributes(file: FileId, { attributes }: LogRecord): void {
    this.files[file]?.attributes.push({ ...attributes, from: this.calls.length });
  }

  private nameOf(path = ''): Name {
    const names = path.split('/');
    const name = names.pop() ?? '';
    // A saved log may come from anywhere, and its names become paths in the holder.
    if (name === '' || name === '.' || name === '..') throw new IncompleteLog('has a corrupt log');
    let folder = rootFile;
    for (const each of names) {
      const inner = this.entries.get(keyOf({ folder, name: each }));
      if (inner === undefined) throw changedElsewhere(path);
      folder = inner;
    }
    return { folder, name };
  }

  /** Thousands of calls have the same path. */
  private shared(text: string): string {
    if (!this.texts.has(text)) this.texts.set(text, text);
    return this.texts.get(text) ?? text;
  }
}

function keyOf({ folder, name }: Name): string {
  return `${folder}/${name}`;
}

function changedElsewhere(path: string): IncompleteLog {
  return new IncompleteLog(`has a file that no recorded call has created: ${path}`);
}
