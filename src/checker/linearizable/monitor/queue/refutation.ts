/**
 * Names a few operations on a queue that no order explains, and the event from which on the history was impossible.
 *
 * A linearization of the whole history also explains the operations on a few items, and dequeues that found nothing,
 * when all others are left out. That is enough if a completed dequeue took each of these items. A left-over item may
 * have been taken by any `info` dequeue that was called in time. Then the culprits are all of these dequeues, and more
 * left-over items than they could take.
 *
 * How it can mislead: at some event, an open dequeue may have taken any item, even if it returned another one later. So
 * a conclusion that depends on a left-over item is certain only when all dequeues that had been called by then have
 * returned.
 */
import { never } from '../../../parts/subhistory.ts';
import { none } from '../dense.ts';
import { kinds } from '../items/items.ts';
import type { MonitorVerdict } from '../monitor.ts';
import type { QueueItems, Sweep } from './sweep.ts';

/** One item was enqueued before the other, and its dequeue was called after that of the other had returned. */
export function refutePair(
  items: QueueItems,
  { crashed }: Sweep,
  { overtaken, overtaker }: { readonly overtaken: number; readonly overtaker: number },
): MonitorVerdict {
  const { insertion, removal, removeReturn, subhistory } = items;
  const taken = removeReturn[overtaker]!;
  const isShared = crashed.length > 0 && subhistory.call[crashed[0]!]! < taken;
  return {
    validity: 'invalid',
    culprits: [insertion[overtaken]!, removal[overtaken]!, insertion[overtaker]!, removal[overtaker]!],
    until: isShared ? removeReturn[overtaken]! : Math.min(settled(items, taken), removeReturn[overtaken]!),
  };
}

/** The items up to `left[index]` had to be taken before `deadline`, when the dequeue of a later item returned. */
export function refuteLoss(
  items: QueueItems,
  sweep: Sweep,
  { index, deadline }: { readonly index: number; readonly deadline: number },
): MonitorVerdict {
  const { insertion, removal, itemOf, subhistory } = items;
  const later = itemOf[subhistory.events[deadline]! >> 1]!;
  const lost = Array.from(sweep.left.subarray(0, index + 1), item => insertion[item]!);
  return {
    validity: 'invalid',
    culprits: [...lost, ...sweep.crashed.subarray(0, index), insertion[later]!, removal[later]!],
    until: settled(items, deadline),
  };
}

/** Some item was inside at every moment of the dequeue `sweep.refuted`, which found nothing. */
export function refuteEmpty(items: QueueItems, sweep: Sweep): MonitorVerdict {
  const { insertion, removal, removeReturn, subhistory } = items;
  const { refuted: empty, crashed, left } = sweep;
  const { chosen, isWhole } = cover(items, sweep);
  const lost = isWhole ? [] : left.subarray(0, crashed.length + 1);
  const shared = isWhole ? [] : crashed;
  const end = subhistory.return[empty]!;
  const taken = chosen.reduce((latest, item) => Math.max(latest, removeReturn[item]!), end);
  const sure = settled(items, end);
  let until = crashed.length === 0 ? Math.min(sure, taken) : taken;
  if (!isWhole) until = Math.max(until, sure);
  const dequeues = chosen.map(item => removal[item]!).filter(position => position !== none);
  const enqueues = [...chosen, ...lost].map(item => insertion[item]!);
  return { validity: 'invalid', culprits: [empty, ...enqueues, ...dequeues, ...shared], until };
}

/**
 * Chooses items so that one of them was inside at each moment of the dequeue, always the one that stays longest.
 * `isWhole` is false if there are gaps, in which there were too many left-over items for the `info` dequeues. If there
 * are no `info` dequeues, a left-over item stays for ever.
 */
function cover({ subhistory, inserted, removal, removeCall }: QueueItems, sweep: Sweep) {
  const { byInserted, crashed, refuted } = sweep;
  const end = subhistory.return[refuted]!;
  const chosen: number[] = [];
  let isWhole = true;
  let longest = none;
  let index = 0;
  // A gap is what lies between an event of that rank and the next one.
  for (let gap = subhistory.call[refuted]!; gap < end; ) {
    for (; index < byInserted.length && inserted[byInserted[index]!]! <= gap; index++) {
      const item = byInserted[index]!;
      if (removal[item] === none && crashed.length > 0) continue;
      if (longest === none || removeCall[item]! > removeCall[longest]!) longest = item;
    }
    if (longest !== none && removeCall[longest]! > gap) {
      chosen.push(longest);
      gap = removeCall[longest]!;
    } else {
      isWhole = false;
      gap = index < byInserted.length ? inserted[byInserted[index]!]! : end;
    }
  }
  return { chosen, isWhole };
}

/** Returns the rank at which all completed dequeues have returned that were called before this rank. */
function settled({ subhistory, kind }: QueueItems, rank: number): number {
  let latest = rank;
  for (let position = 0; position < subhistory.length && subhistory.call[position]! < rank; position++) {
    const isDequeue = kind[position] !== kinds.insert;
    const end = subhistory.return[position]!;
    if (isDequeue && end !== never) latest = Math.max(latest, end);
  }
  return latest;
}
