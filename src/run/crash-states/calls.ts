/**
 * The file calls of one node, in the order in which they ran. They name files by identity and not by path, because a crash may
 * undo a rename and keep a later write to the renamed file.
 */
import type { Nanos } from '../../base/names.ts';
import type { Attributes } from '../../runtime/crash-states.ts';

/** A position in `CallLog.files`. */
export type FileId = number;

/** The data folder itself. */
export const rootFile: FileId = 0;

export interface CallLog {
  readonly calls: readonly Call[];
  readonly files: readonly LoggedFile[];
}

export interface LoggedFile {
  readonly kind: 'file' | 'folder' | 'symbolic-link';
  readonly target: string;
  /** Each holds for the cuts from `from` on. No model loses them. */
  readonly attributes: (Attributes & { readonly from: number })[];
  /** Whether the store can write to it through memory. Such writes are logged only when it is synced. */
  isMapped: boolean;
}

export interface Name {
  readonly folder: FileId;
  readonly name: string;
}

interface AnyCall {
  /** When it began, on the clock of the engine. */
  readonly time: Nanos;
  readonly file: FileId;
  /** For display: where the file was at that time. */
  readonly path: string;
  /** The path with `#` for numbers and generated names. */
  readonly pattern: string;
}

export interface EntryCall extends AnyCall {
  readonly type: 'create' | 'link' | 'remove';
  readonly at: Name;
}

export interface RenameCall extends AnyCall {
  readonly type: 'rename';
  readonly at: Name;
  readonly to: Name & Pick<AnyCall, 'path' | 'pattern'>;
  readonly replaced: FileId | undefined;
}

export interface WriteCall extends AnyCall {
  readonly type: 'write';
  readonly offset: number;
  readonly length: number;
  /** Null if all are zero. */
  readonly bytes: Buffer | null;
}

export interface ResizeCall extends AnyCall {
  readonly type: 'resize';
  readonly size: number;
}

export interface SyncCall extends AnyCall {
  readonly type: 'sync';
  /** `data` is `fdatasync`, and `everything` is `sync` or `syncfs`. */
  readonly scope: 'data' | 'file' | 'everything';
}

export type NameCall = EntryCall | RenameCall;
export type Call = NameCall | WriteCall | ResizeCall | SyncCall;

export function changesName(call: Call): call is NameCall {
  return 'at' in call;
}

/** Whether a file system keeps it in its journal, and not in the pages of the file. */
export function changesMetadata(call: Call): call is NameCall | ResizeCall {
  return changesName(call) || call.type === 'resize';
}

/** How many calls began before the time. */
export function countBefore(calls: readonly Call[], time: Nanos): number {
  const index = calls.findIndex(call => call.time >= time);
  return index < 0 ? calls.length : index;
}

/** The same for calls that differ only in numbers: `rename snap/tmp# to snap/#.db`. */
export function labelOf(call: Call): string {
  return `${call.type} ${call.pattern}${call.type === 'rename' ? ` to ${call.to.pattern}` : ''}`;
}
