/** How much the faults of a run had at stake for a replicated store. */
import { groupBy } from './group-by.ts';
import { sum } from './sum.ts';
import { countOf } from './text.ts';

export interface Stakes {
  /** How often another node became leader, as the nodes' roles show. */
  readonly leaderChanges: number;
  /** Set if the roles named no single leader, so that its changes could not be counted. */
  readonly isLeaderUnknown?: boolean | undefined;
  readonly partitions: number;
  /** The partitions during which one side acknowledged a write, and a live node on the other side was asked. */
  readonly contested: number;
  /** Missing if no procedure took effect. */
  readonly procedures?: readonly ProcedureCount[] | undefined;
}

export interface ProcedureCount {
  readonly kind: string;
  readonly count: number;
  /** How many of those a partition, kill or pause overlapped. */
  readonly overlapped: number;
}

/** Has no `stakes` if none of the parts has, as in older formats. */
export function totalStakes(parts: readonly { readonly stakes?: Stakes | undefined }[]): { readonly stakes?: Stakes } {
  const all = parts.flatMap(({ stakes }) => stakes ?? []);
  const total = (key: 'leaderChanges' | 'partitions' | 'contested'): number => sum(all.map(each => each[key]));
  if (all.length === 0) return {};
  const procedures = Array.from(
    groupBy(
      all.flatMap(each => each.procedures ?? []),
      ({ kind }) => kind,
    ),
    ([kind, own]) => ({
      kind,
      count: sum(own.map(each => each.count)),
      overlapped: sum(own.map(each => each.overlapped)),
    }),
  );
  const counts = {
    leaderChanges: total('leaderChanges'),
    partitions: total('partitions'),
    contested: total('contested'),
    ...(procedures.length > 0 && { procedures }),
  };
  return { stakes: { ...counts, ...(all.every(each => each.isLeaderUnknown) && { isLeaderUnknown: true }) } };
}

/** Null if there was no partition, change of leader or procedure. */
export function stakesInWords(stakes: Stakes): string | null {
  const each = stakes.procedures?.map(({ kind, count, overlapped }) => `${kind} ${overlapped} of ${count}`);
  const overlaps = each ? `procedures that a fault overlapped: ${each.join(', ')}` : [];
  return [electionsInWords(stakes) ?? [], overlaps].flat().join('; ') || null;
}

function electionsInWords({ leaderChanges, isLeaderUnknown, partitions, contested }: Stakes): string | null {
  const changes = isLeaderUnknown ? 'changes of leader are unknown' : `${countOf(leaderChanges, 'change')} of leader`;
  if (partitions === 0) return leaderChanges > 0 ? changes : null;
  const share = `in ${contested} of ${countOf(partitions, 'partition')}`;
  const sentence = `${changes}; ${share}, one side acknowledged writes while the other was asked`;
  return contested > 0 ? sentence : `${sentence}, so a split brain would have gone unnoticed`;
}
