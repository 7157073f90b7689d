/**
 * Builds a linearization for a set from which nothing is removed, from its levels. Each birth and each read takes
 * effect at its own start, or at the latest start on earlier levels. At the same moment, looks that missed an element
 * come first, then births and reads in the order of their levels, then operations that find the element there.
 */
import { buckets } from '../../../../base/buckets.ts';
import { never, type Subhistory } from '../../../parts/subhistory.ts';
import { none } from '../dense.ts';
import { addition, type GrowingSet, missed, read } from './growing-columns.ts';
import type { Levels } from './growing-levels.ts';
import { Moments } from './moments.ts';

export function orderOfLevels(subhistory: Subhistory, set: GrowingSet, levels: Levels): Int32Array {
  const { call, return: returns, class: classOf, length } = subhistory;
  const { kinds, elements, count } = set;
  /** Each moment is directly after the event of that rank. */
  const moments = new Moments(subhistory);
  for (let position = 0; position < length; position++) {
    if (kinds[classOf[position]!] === missed) moments.add(position, call[position]!);
  }
  const bornAt = new Int32Array(count).fill(none);
  const byClass = buckets(classOf, kinds.length);
  const { births, reads, firstAdd, lastMiss } = levels;
  let latest = -1;
  let born = 0;
  for (let number = 0; number <= reads.length; number++) {
    let next = latest;
    for (const end = reads[number]?.births ?? births.length; born < end; born++) {
      const element = births[born]!;
      const miss = lastMiss[element]!;
      const start = Math.max(latest, call[firstAdd[element]!]!, miss === none ? -1 : call[miss]!);
      bornAt[element] = start;
      moments.add(firstAdd[element]!, start);
      next = Math.max(next, start);
    }
    latest = next;
    for (const own of reads[number]?.classes ?? []) {
      for (let at = byClass.first[own]!; at < byClass.first[own + 1]!; at++) {
        const position = byClass.items[at]!;
        const start = Math.max(latest, call[position]!);
        moments.add(position, start);
        next = Math.max(next, start);
      }
    }
    latest = next;
  }
  for (let position = 0; position < length; position++) {
    const own = classOf[position]!;
    if (kinds[own] === missed || kinds[own] === read || returns[position] === never) continue;
    const element = elements[own]!;
    if (kinds[own] === addition && firstAdd[element] === position) continue;
    moments.add(position, Math.max(call[position]!, bornAt[element]!));
  }
  return moments.order();
}
