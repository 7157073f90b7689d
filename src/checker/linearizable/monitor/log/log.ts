/**
 * The monitor of logs. The longest list that was read and the offsets that appends returned say which entry is where,
 * so the order of the entries is known, and only the times are left to check.
 *
 * The idea is to be lazy: entries are written when an operation returns that needs them, as few as possible. Who writes
 * the entry at a place is known if an append returned this offset. Otherwise, if the place was read, it is any append
 * of the value that was read there; and if it was not read, any append whose offset is unknown.
 *
 * Proof. Any linearization can be changed so that it advances only when an operation returns that has not taken effect,
 * and only as far as that operation; what comes after it may wait. If several appends can write the entry at a place,
 * nothing tells them apart but their returns: they have the same value, or their values were never read, or all places
 * where their values were read are taken. So the one that returns first does as well as any other (exchange the two).
 * For the same reason, an append that returns before it is written takes the first place that it can have. So every
 * step is forced. If a step is impossible, there is no linearization; otherwise every operation takes effect between
 * its call and its return.
 *
 * How it can mislead: which value belongs to a place is learned from later reads, so the event of a failure need not be
 * the first impossible event. That one is found by judging shorter histories, each only by what it had shown.
 */
import { leastWith } from '../../../../base/bisect.ts';
import type { Subhistory } from '../../../parts/subhistory.ts';
import { interleave } from '../interleave.ts';
import type { Monitor, MonitorVerdict } from '../monitor.ts';
import { entriesOf } from './entries.ts';
import { placeEntries } from './places.ts';

export const logMonitor: Monitor = { name: 'log-places', judge };

function judge(subhistory: Subhistory): MonitorVerdict {
  const entries = entriesOf(subhistory);
  const last = subhistory.events.length - 1;
  if (last < 0) return { validity: 'valid', order: new Int32Array(0) };
  const placement = entries.conflict > last ? placeEntries(subhistory, entries, last) : null;
  if (placement) {
    const shown = subhistory.class.map(own => entries.lengths[own]!);
    return { validity: 'valid', order: interleave(placement.written.subarray(0, placement.count), shown) };
  }
  const fails = (rank: number) => placeEntries(subhistory, entries, rank) === null;
  return { validity: 'invalid', culprits: null, until: leastWith(Math.min(last, entries.conflict), fails) };
}
