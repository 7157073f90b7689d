/**
 * The operations that took effect as *accesses* in columns: a read, or a write. A compare-and-set that succeeded is a read, and then a write
 * of the same process. One that was refused names no version; see `refusals.ts`.
 *
 * A version is named by the access that wrote it. That takes values of which each is written once to a key.
 */
import type { Operations } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { judgedOperations, partsOf } from '../parts/parts.ts';
import type { Data } from './data.ts';
import { type Done, type Origins, whatTookEffect } from './origins.ts';

/** An entry for each access, in order of the calls; so those of one process are in its order. */
export interface Accesses {
  readonly count: number;
  readonly operation: readonly Operation[];
  /** Processes and keys are numbered from 0. */
  readonly process: Int32Array;
  readonly processes: number;
  readonly key: Int32Array;
  readonly keys: number;
  readonly isWrite: Uint8Array;
  /** A read saw the versions `seen[i]` for `i` from `begin` to `end`, in ascending order. None: it found what was there at first. */
  readonly begin: Int32Array;
  readonly end: Int32Array;
  readonly seen: Int32Array;
  /** Whether a key keeps all versions, and a read sees all at once. Otherwise a version replaces another one. */
  readonly grows: boolean;
}

export interface Reading extends Pick<Origins, 'phantom' | 'repeated'> {
  readonly accesses: Accesses;
  /** The number of compare-and-sets that were refused. */
  readonly refused: number;
}

/** Throws `UNSUPPORTED_OPERATION`. */
export function readAccesses(data: Data, operations: Operations | readonly Operation[]): Reading {
  const done: Done[] = [];
  let [phantom, repeated, refused]: [Origins['phantom'], Origins['repeated'], number] = [null, null, 0];
  partsOf(data.model, operations).forEach((part, key) => {
    const judged = judgedOperations(part.subhistory());
    const origins = whatTookEffect(data, judged, key);
    for (const one of origins.done) done.push(one);
    refused += judged.filter(({ outcome }) => outcome === 'fail').length;
    phantom ??= origins.phantom;
    repeated ??= origins.repeated;
  });
  done.sort((one, other) => one.operation.id - other.operation.id);
  return { accesses: accessesOf(done, data.grows), phantom, repeated, refused };
}

function accessesOf(done: readonly Done[], grows: boolean): Accesses {
  const operation: Operation[] = [];
  for (const one of done) {
    if (one.found) operation.push(one.operation);
    if (one.isWrite) one.version = operation.push(one.operation) - 1;
  }
  const count = operation.length;
  const [process, key, isWrite] = [new Int32Array(count), new Int32Array(count), new Uint8Array(count)];
  const [begin, end, seen] = [new Int32Array(count), new Int32Array(count), [] as number[]];
  const numbers = new Map<number, number>();
  /** Where the versions of an answer begin. Many reads may share one. */
  const answers = new Map<Done['found'], number>();
  let [at, keys] = [0, 0];
  const add = (one: Done): number => {
    const number = numbers.get(one.operation.process) ?? numbers.size;
    numbers.set(one.operation.process, number);
    process[at] = number;
    key[at] = one.key;
    keys = Math.max(keys, one.key + 1);
    return at++;
  };
  for (const one of done) {
    if (one.found) {
      const read = add(one);
      const known = answers.get(one.found);
      const first = known ?? seen.length;
      begin[read] = first;
      end[read] = first + one.found.length;
      if (known === undefined) {
        answers.set(one.found, seen.length);
        for (const version of one.found.map(each => each.version).toSorted((left, right) => left - right))
          seen.push(version);
      }
    }
    if (one.isWrite) isWrite[add(one)] = 1;
  }
  const sizes = { count, processes: numbers.size, keys };
  return { ...sizes, operation, process, key, isWrite, begin, end, seen: Int32Array.from(seen), grows };
}
