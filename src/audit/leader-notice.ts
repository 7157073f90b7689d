/** Says when no node reports being the leader. A passing episode prints no notes, and a user's rule for the leader is easily wrong. */
import type { CaseOutcome } from '../orchestrator/case.ts';
import { hasOwnContainers, type Subject } from './subject.ts';

/** The result takes each outcome. The first clean one that aimed at a leader decides. */
export function leaderNotice(subject: Subject, onNotice: (sentence: string) => void): (outcome: CaseOutcome) => void {
  let isDecided = !hasOwnContainers(subject);
  return ({ plan, run, isClean }) => {
    const asksLeader = plan.nodes.length > 1 && plan.schedule.some(({ target }) => target === 'primaries');
    if (isDecided || !isClean || !asksLeader) return;
    isDecided = true;
    if (run?.facts.reach?.tellsRoles !== false) return;
    onNotice(
      `note: no node of ${subject.name} reported being the leader, so leader faults hit any node; if it has one, set or correct system.primary`,
    );
  };
}
