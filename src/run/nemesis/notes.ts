/** What a reader must know about the faults of a run, in sentences: its verdict shows them. */
import { countEach } from '../../base/group-by.ts';
import { countOf } from '../../base/text.ts';
import { asksPrimaries } from '../../fault/target.ts';
import type { SkippedFault } from '../../history/skipped-fault.ts';
import type { OpenSystem } from '../../system/system.ts';
import { describeSystem, type Plan } from '../plan.ts';

/** Known before the first fault. */
export function leaderNote(plan: Plan, { role }: Pick<OpenSystem, 'role'>): string[] {
  if (role || plan.nodes.length === 1 || !plan.schedule.some(({ target }) => asksPrimaries(target))) return [];
  const hint = 'described' in plan.system ? ' (set primary: in its description)' : '';
  return [
    `${describeSystem(plan)} cannot report its leader, so the targets of leader faults were chosen by the seed${hint}`,
  ];
}

/** Known at the end, of a system that can tell: `hasLed` says whether any node ever said that it leads. */
export function noLeaderNote({ schedule, system }: Pick<Plan, 'schedule' | 'system'>, hasLed: boolean): string[] {
  if (hasLed) return [];
  if (schedule.some(({ target }) => asksPrimaries(target)))
    return ['no node ever reported being the leader, so the targets of leader faults were chosen by the seed'];
  const groups = 'described' in system ? (system.described.groups ?? [system.described]) : [];
  const hasRule = groups.some(({ primary, primaryCommand }) => primary ?? primaryCommand);
  return hasRule ? ['the primary rule never matched any node; compare it with the response of the leader'] : [];
}

/** `3 of 5 faults were skipped: fault #1 (kill n2) was not over yet (2); no write had succeeded yet` */
export function skippedNote(skipped: readonly SkippedFault[], planned: number): string[] {
  // When none began, the checker `coverage` says so, with the reasons.
  if (skipped.length === 0 || skipped.length === planned) return [];
  const counts = countEach(skipped.map(({ reason }) => reason));
  const reasons = [...counts].map(([reason, count]) =>
    count === 1 || counts.size === 1 ? reason : `${reason} (${count})`,
  );
  const shown = reasons.length > mostReasons ? [...reasons.slice(0, mostReasons), '...'] : reasons;
  return [
    `${skipped.length} of ${countOf(planned, 'fault')} ${skipped.length === 1 ? 'was' : 'were'} skipped: ${shown.join('; ')}`,
  ];
}

const mostReasons = 3;
