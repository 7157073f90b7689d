/**
 * The monitor of queues whose dequeued values were enqueued once. Linear in the number of operations.
 *
 * After Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs" (2013): a history is wrong if a value
 * is dequeued without having been enqueued, or twice; if one value overtakes another; or if a dequeue finds nothing
 * although some value was inside at each of its moments. This monitor also handles `info` operations. An `info` dequeue
 * may have taken any item that no completed dequeue took (such an item is *left over*), or nothing.
 *
 * There are three steps: find a moment for each dequeue that found nothing (`sweep.ts`); assign `info` dequeues to
 * the left-over items that cannot have stayed in the queue; put the items in order (`order.ts`).
 *
 * Proof of the second step. A left-over item a must be taken before any item that was enqueued after the insertion of
 * a. Let D(a) be the first return of a completed dequeue of such an item. The later an item was inserted, the later is
 * its D. So the items that have a D, or a cut after them, are the first ones among the left-over items; and the i-th of
 * them needs i `info` dequeues that were called before its D. (The sweep has made sure that i of them were called
 * before its cut.) This is necessary. It is also sufficient to assign the i-th `info` dequeue to the i-th item. Let a
 * be left over, and b be enqueued after the insertion of a:
 * - If a completed dequeue took b, then a has a D no later than its return. So a dequeue is assigned to a that was
 *   called before D(a), and b does not overtake a.
 * - If an `info` dequeue is assigned to b, then b has a D or a later cut. So a has one too, and an `info` dequeue is
 *   assigned to it as well. Neither of the two dequeues returns. No cut lies within the stay of an item to which a
 *   dequeue is assigned, or after the insertion of one that stays.
 */
import { never, type Subhistory } from '../../../parts/subhistory.ts';
import { none } from '../dense.ts';
import { itemsOf } from '../items/items.ts';
import type { Monitor, MonitorVerdict } from '../monitor.ts';
import { lineUp, orderOf } from './order.ts';
import { refuteEmpty, refuteLoss, refutePair } from './refutation.ts';
import { type QueueItems, type Sweep, sweepOf } from './sweep.ts';

export const queueMonitor: Monitor = { name: 'queue-order', judge };

function judge(subhistory: Subhistory): MonitorVerdict {
  const found = itemsOf(subhistory, 'enqueue');
  if ('validity' in found) return found;
  const inserted = found.insertReturn.map((end, item) => Math.min(end, found.removeReturn[item]!));
  const items: QueueItems = { ...found, subhistory, inserted };
  const sweep = sweepOf(items);
  if (sweep.refuted !== none) return refuteEmpty(items, sweep);
  const lost = assignDequeues(items, sweep);
  if (lost) return refuteLoss(items, sweep, lost);
  const line = lineUp(items, sweep);
  if ('overtaken' in line) return refutePair(items, sweep, line);
  return { validity: 'valid', order: orderOf(items, sweep, line) };
}

/** Assigns `info` dequeues to left-over items. Returns the first item for which there is none in time, and its D; or null. */
function assignDequeues(
  { subhistory, length, itemOf, removal, removeCall, removeReturn }: QueueItems,
  { left, leftBefore, crashed, segment, cuts }: Sweep,
): { readonly index: number; readonly deadline: number } | null {
  if (left.length === 0) return null;
  /** By item: the first return of a dequeue of this item, or of one whose enqueue was called later. */
  const soonest = new Int32Array(length + 1).fill(never);
  for (let item = length - 1; item >= 0; item--) soonest[item] = Math.min(soonest[item + 1]!, removeReturn[item]!);
  for (let index = 0; index < left.length; index++) {
    const item = left[index]!;
    const deadline = soonest[leftBefore[index]!]!;
    if (deadline === never && segment[item] === cuts) return null;
    const taken = crashed[index]!;
    if (index >= crashed.length || subhistory.call[taken]! > deadline) return { index, deadline };
    removal[item] = taken;
    removeCall[item] = subhistory.call[taken]!;
    itemOf[taken] = item;
  }
  return null;
}
