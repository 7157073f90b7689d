/**
 * Expiry may be late, because stores extend leases after elections, but it must come. Time alone proves little, so a lease is
 * suspect only if a younger one expired long before it, and a violation only if the drain waited for it in vain.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { groupBy } from '../../base/group-by.ts';
import type { Nanos } from '../../base/names.ts';
import { formatNanos, nanosPerMs } from '../../base/time.ts';
import type { Anomalies } from '../../checker/anomalies/anomalies.ts';
import { atNode } from '../../checker/anomalies/words.ts';
import { changesClock } from '../../history/event.ts';
import { type FaultWindow, type History, phaseStart } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { greatestBefore } from '../shared/given-numbers.ts';
import type { Lease } from './lease.ts';

const overdueMs = 5_000;

/** How long a lease may last once it is left alone. Some stores expire it only after twice its TTL. */
export const longestLifeMs = (ttlMs: number): number => 2 * ttlMs + overdueMs;

/** Returns whether it found a lease that never expired. */
export function checkEndless(
  leases: readonly Lease[],
  history: History,
  anomalies: Anomalies<'never-expired'>,
): boolean {
  let isFound = false;
  // An interrupted drain leaves no record of the probe.
  const drainBegin = (history.liveness && phaseStart(history, 'liveness')?.index) ?? Infinity;
  for (const lease of leases) {
    const { grant, granted, hits, end } = lease;
    const last = hits.at(-1);
    if (!grant || !granted || end || !last || last.call < drainBegin) continue;
    const since = aloneSince(lease, last, history.faults);
    // Until it serves a read, the store may still be recovering.
    const first = hits.find(({ callTime }) => callTime > since);
    if (!first || last.callTime - first.returnTime < longestLifeMs(granted.ttlMs) * nanosPerMs) continue;
    isFound = true;
    anomalies.add('never-expired', () => ({
      key: last.key,
      explanation:
        `${atNode(grant)} granted the lease for ${formatDurationMs(granted.ttlMs)}, but ${atNode(last)} still had its key after ` +
        `${formatNanos(last.callTime - since)} without a renewal or fault. If the store only needs longer, raise converge-within.`,
      operations: [grant.id, first.id, last.id],
    }));
  }
  return isFound;
}

/** Describes the first lease that was read long after its TTL, unless the other leases expired just as late. */
export function overdueLease(leases: readonly Lease[], faults: readonly FaultWindow[]): string | null {
  const noneExpired = expiriesOf(leases).length === 0;
  for (const [ttlMs, alike] of groupBy(leases, ({ granted }) => granted?.ttlMs)) {
    if (ttlMs === undefined) continue;
    const youngestExpiredBy = greatestBefore(expiriesOf(alike), {
      since: ({ end }) => end.returnTime,
      size: ({ grant }) => grant.callTime,
    });
    for (const lease of alike) {
      const hit = lease.hits.at(-1);
      // A lease that came back is reported as such.
      if (!hit || (lease.end && lease.end.return < hit.call)) continue;
      const since = aloneSince(lease, hit, faults);
      const dueAt = hit.callTime - (ttlMs + overdueMs) * nanosPerMs;
      if (since >= dueAt) continue;
      if (noneExpired) return 'no lease expired, although some were read long after their TTL';
      const younger = youngestExpiredBy(dueAt);
      if (!younger || younger.grant.callTime < since) continue;
      return (
        `${atNode(hit)} still had a lease of ${formatDurationMs(ttlMs)} after ${formatNanos(hit.callTime - since)} without a renewal or fault, ` +
        `long after a younger one had expired (#${younger.end.id})`
      );
    }
  }
  return null;
}

function expiriesOf(leases: readonly Lease[]): readonly Record<'grant' | 'end', Operation>[] {
  return leases.flatMap(({ grant, end, revocations }) =>
    grant && end && revocations.length === 0 ? [{ grant, end }] : [],
  );
}

/** The end of the last request or fault that may have extended the lease before this read. A wrong clock may do so by any amount, if the store claims wall-clock expiry. */
function aloneSince({ grant, extensions }: Lease, read: Operation, faults: readonly FaultWindow[]): Nanos {
  const requests = extensions.filter(({ call }) => call < read.return).map(({ returnTime }) => returnTime);
  const disturbances = faults
    .filter(({ begin, end }) => begin < read.return && end > (grant?.call ?? 0))
    .map(({ fault, endTime }) => (changesClock(fault) && !fault.keepsTimers ? Infinity : endTime));
  return [...requests, ...disturbances].reduce((latest, time) => Math.max(latest, time), 0);
}
