/**
 * Judges sets from which nothing is removed. Every element is *born* once or never, and reads of the whole set tell in
 * which order.
 *
 * The idea: everything that is known about an element gives a window for its birth. The birth is not before the first
 * call of an add, nor before the call of a `contains` that missed the element. It is before the return of each add, and
 * of each `contains` that saw it. Conversely, whenever the birth is within this window, every operation on the element
 * can take effect between its call and its return. The add that was called first makes the birth; it is open then.
 * Looks that missed the element take effect before the birth, at their calls, and all others after it, at their calls
 * or directly after the birth.
 *
 * The sets that were read must form a chain, in which each set contains the smaller ones. This gives levels: first the
 * births of the elements in the smallest set, then the reads of that set, then the births of the elements that the next
 * set has in addition, and so on. The last level has the elements that no read shows. So there are windows (of births
 * and reads) in a known order of levels. That is possible if and only if no window ends before the start of one on an
 * earlier level. Then each birth and each read takes effect at its own start, or at the latest start on earlier levels.
 *
 * How it can mislead: a read proves nothing without the adds of the elements that it shows, so these are among the
 * culprits.
 */
import { leastWith } from '../../../../base/bisect.ts';
import type { Subhistory } from '../../../parts/subhistory.ts';
import type { MonitorVerdict } from '../monitor.ts';
import { growingSetOf } from './growing-columns.ts';
import { growingCulprits } from './growing-culprits.ts';
import { levelsOf } from './growing-levels.ts';
import { orderOfLevels } from './growing-order.ts';

export function judgeGrowing(subhistory: Subhistory): MonitorVerdict {
  const set = growingSetOf(subhistory);
  const last = subhistory.events.length - 1;
  const levels = levelsOf(subhistory, set, last);
  if (levels.contradiction === null) return { validity: 'valid', order: orderOfLevels(subhistory, set, levels) };
  const until = leastWith(last, rank => levelsOf(subhistory, set, rank).contradiction !== null);
  const culprits = growingCulprits(subhistory, set, { levels: levelsOf(subhistory, set, until), until });
  return { validity: 'invalid', culprits, until };
}
