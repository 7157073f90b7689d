/**
 * The obligations of an audit over all its shards: what one shard has met is met.
 */
import { groupBy } from '../../base/group-by.ts';
import type { AuditRecord } from '../../journal/audit-schema.ts';
import {
  excused,
  met,
  noTime,
  obligationKey,
  type Settled,
  type Settlement,
} from '../../journal/obligations/obligation.ts';

const bestFirst: readonly Settled['state'][] = ['met', 'excused', 'open'];

export function mergeObligations(shards: readonly AuditRecord[]): Settled[] {
  const all = shards.flatMap(record => record.obligations ?? ofOldRecord(record));
  const byState = (one: Settled, other: Settled): number =>
    bestFirst.indexOf(one.state) - bestFirst.indexOf(other.state);
  return [...groupBy(all, obligationKey).values()].flatMap(same => same.toSorted(byState).slice(0, 1));
}

/** Before format 4, a record had only counts. */
function ofOldRecord({ name, workloads, faults }: AuditRecord): readonly Settled[] {
  const settle = (count: number, unavailable: string | null): Settlement =>
    count > 0 ? met : unavailable === null ? noTime : excused(unavailable);
  return [
    ...workloads.map(
      (each): Settled => ({
        kind: 'workload',
        name,
        subject: each.name,
        isNamed: false,
        ...settle(each.episodes, each.unavailable),
      }),
    ),
    ...faults.map(
      (each): Settled => ({
        kind: 'fault',
        name,
        subject: each.kind,
        isNamed: false,
        ...settle(each.effective, each.unavailable),
      }),
    ),
  ];
}
