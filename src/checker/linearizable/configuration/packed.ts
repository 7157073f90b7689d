/**
 * Configurations packed into one array of numbers. Each has its state, the row of `info` operations that it has used,
 * one bit for each slot that is done, and one bit for each slot that is free. No slot is both done and free.
 *
 * A configuration *dominates* another one at the same place of the history if it can explain every continuation that
 * the other can explain. A search then drops the other.
 */
import type { Configuration } from './configuration.ts';
import type { OpenOperations } from './open-operations.ts';

/** Offsets within a packed configuration. The words of free slots follow the words of done slots. */
export const layout = { state: 0, used: 1, done: 2 } as const;

export function packedLength(words: number): number {
  return layout.done + 2 * words;
}

export function pack({ state, used, done, free }: Configuration, data: Int32Array, at: number): void {
  const words = done.length;
  data[at + layout.state] = state;
  data[at + layout.used] = used;
  for (let word = 0; word < words; word++) {
    data[at + layout.done + word] = done[word]!;
    data[at + layout.done + words + word] = free[word]!;
  }
}

export function unpack(configuration: Configuration, data: Int32Array, at: number): void {
  const { done, free } = configuration;
  const words = done.length;
  configuration.state = data[at + layout.state]!;
  configuration.used = data[at + layout.used]!;
  for (let word = 0; word < words; word++) {
    done[word] = data[at + layout.done + word]!;
    free[word] = data[at + layout.done + words + word]!;
  }
}

/**
 * Whether the configuration at offset `one` dominates the one at offset `other`. Both must be in the same state. `one`
 * must have done every observer that `other` has done. Each other operation must be free in `one`; or it is free in
 * neither, and done in both or in neither. And `one` must not have used more `info` operations of any class.
 */
export function dominates(
  data: Int32Array,
  one: number,
  other: number,
  { words, observers, infos }: OpenOperations,
): boolean {
  if (data[one + layout.state] !== data[other + layout.state]) return false;
  for (let word = layout.done; word < layout.done + words; word++) {
    const done = data[one + word]!;
    const itsDone = data[other + word]!;
    const looks = observers[word - layout.done]!;
    if ((itsDone & ~done & looks) !== 0) return false;
    if (((itsDone ^ done) | data[other + words + word]!) & ~(looks | data[one + words + word]!)) return false;
  }
  return infos.rows.atMost(data[one + layout.used]!, data[other + layout.used]!);
}

/** A hash of the state and the guarded operations that are done. It is equal when one configuration dominates the other. */
export function dominanceHash(data: Int32Array, at: number, { words, guarded }: OpenOperations): number {
  let hash = Math.imul(data[at + layout.state]! + 1, 0x85eb_ca6b);
  for (let word = 0; word < words; word++) {
    hash = Math.imul(hash ^ (data[at + layout.done + word]! & guarded[word]!), 0xc2b2_ae35);
    hash ^= hash >>> 15;
  }
  return hash ^ (hash >>> 13);
}
