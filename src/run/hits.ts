/**
 * Which faults of a run took effect, and on nodes in which role. The page of many runs tells from this what was never tested.
 *
 * How it can mislead: a role is what the node said last, up to a second before the fault began. A partition into halves counts as
 * one that hits all nodes.
 */
import type { NodeName } from '../base/names.ts';
import { actualKind, type HistoryEvent, type HitRole } from '../history/event.ts';

export interface Hit {
  readonly kind: string;
  readonly role: HitRole;
}

export class Hits {
  /** Whether any node has said that it leads. */
  hasLeader = false;
  private readonly leaders = new Set<NodeName>();
  private readonly begun = new Map<number, readonly HitRole[]>();
  private readonly hits = new Map<string, Hit>();

  /** Each once. */
  get all(): readonly Hit[] {
    return [...this.hits.values()];
  }

  see(event: HistoryEvent): void {
    if (event.type === 'role') this.leaders[event.leads ? 'add' : 'delete'](event.node);
    this.hasLeader ||= this.leaders.size > 0;
    if (event.type !== 'fault') return;
    const { id, targets, tookEffect } = event.fault;
    const kind = actualKind(event.fault);
    if (event.phase === 'begin') this.begun.set(id, this.rolesOf(targets));
    else if (tookEffect) for (const role of this.begun.get(id) ?? []) this.hits.set(`${kind} ${role}`, { kind, role });
  }

  private rolesOf(targets: readonly NodeName[]): readonly HitRole[] {
    if (targets.length === 0 || this.leaders.size === 0) return ['any'];
    return targets.map(node => (this.leaders.has(node) ? 'leader' : 'follower'));
  }
}
