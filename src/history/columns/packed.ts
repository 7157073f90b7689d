/**
 * Register transactions whose accesses are stored in typed arrays: 9 bytes each, where lists take over 100.
 *
 * The isolation checker works on these arrays. Code that needs lists gets them on demand.
 */
import type { Key } from '../../base/names.ts';
import type { Access } from '../access.ts';

/** Numbers below this one stand for themselves as values; the others are positions in `otherValues`, from here on. */
export const ownNumbers = 2 ** 30;
/** In `value`: the key was never written. */
export const unwritten = -1;

export interface PackedAccesses {
  /** The accesses of operation `id` are those from `first[id]` to `first[id + 1]`. */
  readonly first: Int32Array;
  /** 0 for a read, 1 for a write. */
  readonly kind: Uint8Array;
  /** Positions in `keys`. */
  readonly key: Int32Array;
  readonly value: Int32Array;
  readonly keys: readonly Key[];
  readonly otherValues: readonly unknown[];
}

export function unpacked(packed: PackedAccesses, id: number, side: 'input' | 'output'): readonly Access[] {
  const { first, kind, key, value, keys, otherValues } = packed;
  const accesses: Access[] = [];
  for (let at = first[id] as number; at < (first[id + 1] as number); at++) {
    const number = kind[at] === 0 && side === 'input' ? unwritten : (value[at] as number);
    const found = number === unwritten ? null : number < ownNumbers ? number : otherValues[number - ownNumbers];
    accesses.push([kind[at] === 0 ? 'r' : 'w', keys[key[at] as number] as Key, found]);
  }
  return accesses;
}

/** By operation: 1 if it writes. */
export function writingOperations({ first, kind }: PackedAccesses): Uint8Array {
  const flags = new Uint8Array(first.length - 1);
  for (let id = 0; id < flags.length; id++) {
    for (let at = first[id] as number; flags[id] === 0 && at < (first[id + 1] as number); at++)
      flags[id] = kind[at] as number;
  }
  return flags;
}
