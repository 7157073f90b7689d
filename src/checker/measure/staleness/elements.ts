/**
 * The age of reads of sets that only grow; each key is a set of its own.
 *
 * A read is out of date when it lacks an element that was acknowledged before the read began. The missing element that was
 * acknowledged first determines the age.
 *
 * The elements of a set are ranked by their first acknowledgement. Then the age of a list depends only on the first rank that
 * it lacks, which is computed once for all reads that returned the same list.
 */

import { countBelow } from '../../../base/bisect.ts';
import { absent, columnsOf, type OperationColumns, outcomeCodes } from '../../../history/columns/columns.ts';
import type { Operations } from '../../../history/history.ts';
import { type Ages, fresh, unknownAges } from './ages.ts';
import { type Ranks, ranksOf } from './ranks.ts';

/** The most elements that are looked at; more would take seconds. */
const mostLooks = 20_000_000;

/**
 * Returns null when an answer is not a list. When all lists together have more elements than `looks`, only every second read
 * is looked at, or every third, and so on.
 */
export function elementAges(operations: Operations, looks = mostLooks): Ages | null {
  const columns = columnsOf(operations);
  const { deed, length } = readsOf(columns);
  if (length === null) return null;
  const every = Math.max(1, Math.ceil(length / looks));
  const ages = unknownAges(operations.length);
  let reads = 0;
  for (const ids of operations.byKey().values()) {
    const looked = ids.filter(id => deed[id] === read && reads++ % every === 0);
    const additions = ids.filter(id => deed[id] === addition);
    findAges(looked, ranksOf(additions, columns), columns, ages);
  }
  return ages;
}

const [nothing, addition, read] = [0, 1, 2];

/** Tells for each operation whether it is an acknowledged addition or an answered read, and adds up the lengths of all different answers. */
function readsOf({ f, functions, outcome, output, values }: OperationColumns): {
  readonly deed: Uint8Array;
  /** Null when an answer is not a list. */
  readonly length: number | null;
} {
  const reading = functions.indexOf('read');
  const deed = new Uint8Array(f.length).fill(nothing);
  const isMet = new Uint8Array(values.length);
  let length = 0;
  for (let id = 0; id < f.length; id++) {
    const answer = output[id] as number;
    if (outcome[id] !== outcomeCodes.ok) continue;
    if (f[id] !== reading) deed[id] = addition;
    else if (answer !== absent && values[answer] !== null) {
      const list = values[answer];
      if (!Array.isArray(list)) return { deed, length: null };
      if (isMet[answer] === 0) length += list.length;
      isMet[answer] = 1;
      deed[id] = read;
    }
  }
  return { deed, length };
}

/** `looked`: reads of one key. */
function findAges(looked: Int32Array, ranks: Ranks, columns: OperationColumns, ages: Ages): void {
  const { call, callTime, output, returnTime, values } = columns;
  /** For each answer, the first rank that it lacks. */
  const lacking = new Map<number, number>();
  for (const id of looked) {
    const answer = output[id] as number;
    let first = lacking.get(answer);
    if (first === undefined) lacking.set(answer, (first = ranks.firstLacking(values[answer] as readonly unknown[])));
    const acknowledged = countBelow(ranks.returned, call[id] as number);
    const oldest = ranks.ids[first];
    ages[id] =
      first < acknowledged && oldest !== undefined ? (callTime[id] as number) - (returnTime[oldest] as number) : fresh;
  }
}
