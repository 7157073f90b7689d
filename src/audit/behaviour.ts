/**
 * What an episode has shown of a system, as a set of short texts: its *features*. Two episodes with the same features are taken to have
 * tested the same.
 *
 * Nodes are told apart by what happened to them, not by their names, and numbers are left out of all texts. What matters is order, so most
 * features are pairs: "installs a snapshot", and later on the same node "restarts".
 */
import type { NodeName } from '../base/names.ts';
import type { EventDraft } from '../history/event.ts';
import { kindOf } from '../report/log-kinds.ts';

/** A talkative node has so many kinds of lines that their pairs would say little, and cost much. */
const mostKindsOfLines = 40;

export class Behaviour {
  readonly features = new Set<string>();
  /** By node: the last fault that hit it, or its last change of role. */
  private readonly lastEvents = new Map<NodeName, string>();
  private readonly lines = new Map<NodeName, Set<string>>();
  private readonly lastMessages = new Map<NodeName, string>();
  private readonly leaders = new Set<NodeName>();
  private readonly active = new Map<number, string>();

  event(event: EventDraft): void {
    if (event.type === 'role' && event.leads !== this.leaders.has(event.node)) {
      this.leaders[event.leads ? 'add' : 'delete'](event.node);
      this.happened(event.node, event.leads ? 'leads' : 'follows');
      if (this.leaders.size > 1) this.features.add(`${this.leaders.size} leaders`);
    } else if (event.type === 'fault' && event.phase === 'begin') {
      const { id, kind, targets } = event.fault;
      const what = `${kind} of ${targets.length}${targets.some(node => this.leaders.has(node)) ? ' with the leader' : ''}`;
      for (const other of this.active.values()) this.features.add(`${what} during ${other}`);
      this.active.set(id, what);
      for (const node of targets) this.happened(node, kind);
    } else if (event.type === 'fault') {
      this.active.delete(event.fault.id);
    } else if ((event.type === 'fail' || event.type === 'info') && event.error !== undefined) {
      this.features.add(`${event.type}: ${kindOf(event.error)}`);
    }
  }

  logLine(node: NodeName, line: string): void {
    const kind = kindOf(line);
    const earlier = this.lines.get(node) ?? new Set();
    this.lines.set(node, earlier);
    this.features.add(`log: ${kind}`);
    if (earlier.size >= mostKindsOfLines) return;
    for (const before of earlier) this.features.add(`log: ${before}, then ${kind}`);
    earlier.add(kind);
  }

  /** A message from another node has arrived. */
  message(node: NodeName, type: string): void {
    this.features.add(`messages: ${this.lastMessages.get(node) ?? 'none'}, then ${type}`);
    this.lastMessages.set(node, type);
  }

  private happened(node: NodeName, what: string): void {
    const last = this.lastEvents.get(node);
    this.features.add(last === undefined ? `node: ${what}` : `node: ${last}, ${what}`);
    this.lastEvents.set(node, what);
  }
}
