/**
 * What each step of a cell has seen: the steps that its replica had completed before it, those that are linked to it, and everything
 * that these had seen.
 *
 * A view is a vector clock of call indexes, plus the newest changes in it. Views are computed on demand and kept on a stack. A link
 * can affect only views that were computed after that of its target, so adding or removing one pops the stack to there.
 */
import { countWhile } from '../../base/bisect.ts';
import { nothing, type Replica, type Step } from './cell.ts';

export interface Vertex {
  readonly step: Step;
  readonly call: number;
  readonly return: number;
  /** Position in order of completion. */
  readonly rank: number;
  /** Position of its replica in clocks. */
  readonly slot: number;
  /** Whether later steps of its replica have seen it. */
  readonly isRemembered: boolean;
  /** The steps directly before it on its replica. */
  readonly previous: readonly Vertex[];
  sources: readonly Vertex[];
  targets: readonly Vertex[];
  view: View | null;
  /** Whether it was reported, so that nothing more is concluded from it. */
  isIgnored: boolean;
}

export interface View {
  /** By slot, the latest call seen. The step's own call is left out, so that a replica's steps can share a clock. */
  readonly clock: readonly number[];
  /** The changes that no other change in the view has seen. */
  readonly heads: readonly Vertex[];
  /** Heads that were already in view when this replica showed the cell as absent. */
  readonly hidden: readonly Vertex[];
}

export type Link = readonly [source: Vertex, target: Vertex];

export class Views {
  /** In order of completion. */
  readonly vertices: Vertex[] = [];
  readonly replicas: Replica[] = [];
  /** The rank of the next step to check. It moves back when views are dropped. */
  cursor = 0;
  private readonly computed: Vertex[] = [];
  private readonly empty: View;

  constructor(steps: readonly Step[]) {
    const completed: Vertex[][] = [];
    for (const step of steps) {
      const { operation, replica } = step;
      if (operation.outcome === 'fail') continue;
      let slot = this.replicas.indexOf(replica);
      if (slot < 0) slot = this.replicas.push(replica) - 1;
      const own = (completed[slot] ??= []);
      const vertex: Vertex = {
        step,
        call: operation.call,
        return: operation.return,
        rank: this.vertices.length,
        slot,
        isRemembered: step.isCertain && replica.remembers,
        previous: latestBefore(own, operation.call),
        sources: nothing,
        targets: nothing,
        view: null,
        isIgnored: false,
      };
      this.vertices.push(vertex);
      if (vertex.isRemembered) own.push(vertex);
    }
    this.empty = { clock: this.replicas.map(() => -1), heads: nothing, hidden: nothing };
  }

  of(vertex: Vertex): View {
    if (vertex.view) return vertex.view;
    const view = this.compute(vertex);
    this.computed.push(vertex);
    vertex.view = view;
    return view;
  }

  /** The latest call on a replica that the step has seen, or is. */
  latest(vertex: Vertex, slot: number): number {
    const seen = this.of(vertex).clock[slot]!;
    return slot === vertex.slot ? Math.max(seen, vertex.call) : seen;
  }

  hasSeen(viewer: Vertex, other: Vertex): boolean {
    const latest = this.latest(viewer, other.slot);
    if (latest < other.call || viewer === other) return false;
    if (other.isRemembered && other.return < latest) return true;
    for (const target of other.targets) if (target === viewer || this.hasSeen(viewer, target)) return true;
    return false;
  }

  link([source, target]: Link): void {
    this.dropFrom(target);
    source.targets = appended(source.targets, target);
    target.sources = appended(target.sources, source);
  }

  /** Links must be removed in the reverse order of their creation. */
  retract([source, target]: Link): void {
    this.dropFrom(target);
    source.targets = source.targets.slice(0, -1);
    target.sources = target.sources.slice(0, -1);
  }

  private dropFrom(target: Vertex): void {
    while (target.view) {
      const last = this.computed.pop()!;
      last.view = null;
      this.cursor = Math.min(this.cursor, last.rank);
    }
  }

  /** The hottest function of the check, so it copies a clock or a list of heads only to change it. */
  private compute({ previous, sources }: Vertex): View {
    let { clock, heads, hidden } = this.empty;
    for (let at = 0; at < previous.length; at++) {
      const earlier = previous[at]!;
      const view = this.of(earlier);
      if (at === 0) clock = view.clock;
      else if (clock !== view.clock) clock = raise(clock.slice(), view.clock);
      if (earlier.step.kind !== 'read') {
        heads = this.withHead(heads, earlier);
        continue;
      }
      if (at === 0) heads = view.heads;
      else if (heads !== view.heads) for (const head of view.heads) heads = this.withHead(heads, head);
      const own = earlier.step.values.length === 0 && !earlier.isIgnored ? view.heads : view.hidden;
      if (hidden.length === 0) hidden = own;
      else if (own !== hidden && own.length > 0) hidden = [...new Set([...hidden, ...own])];
    }
    if (sources.length === 0) return { clock, heads, hidden };
    const raised = clock.slice();
    for (const source of sources) {
      raise(raised, this.of(source).clock);
      if (source.call > raised[source.slot]!) raised[source.slot] = source.call;
      heads = this.withHead(heads, source);
    }
    return { clock: raised, heads, hidden: hidden.length > 1 ? hidden.filter(each => heads.includes(each)) : hidden };
  }

  private withHead(heads: readonly Vertex[], change: Vertex): readonly Vertex[] {
    for (const head of heads) if (head === change || this.hasSeen(head, change)) return heads;
    let kept = [change];
    for (const head of heads) if (!this.hasSeen(change, head)) kept = appended(kept, head);
    return kept;
  }
}

function raise(clock: number[], other: readonly number[]): readonly number[] {
  for (let slot = 0; slot < clock.length; slot++) if (other[slot]! > clock[slot]!) clock[slot] = other[slot]!;
  return clock;
}

/** Nearly all lists here are tiny, and `push` or a spread would reserve room for 16 more items. */
function appended(list: readonly Vertex[], item: Vertex): Vertex[] {
  if (list.length === 0) return [item];
  if (list.length === 1) return [list[0]!, item];
  return list.length === 2 ? [list[0]!, list[1]!, item] : [...list, item];
}

export function byCompletion(
  { operation: one }: Pick<Step, 'operation'>,
  { operation: other }: Pick<Step, 'operation'>,
): number {
  return one.return === other.return ? one.call - other.call : one.return - other.return;
}

/** Of steps in order of completion, those that completed before this call and before no other such step began. */
function latestBefore(completed: readonly Vertex[], call: number): readonly Vertex[] {
  let latest: readonly Vertex[] = nothing;
  let lastCall = -1;
  let at = completed.length - 1;
  if (at >= 0 && completed[at]!.return > call) at = countWhile(at, index => completed[index]!.return < call) - 1;
  for (; at >= 0 && completed[at]!.return > lastCall; at--) {
    latest = appended(latest, completed[at]!);
    lastCall = Math.max(lastCall, completed[at]!.call);
  }
  return latest;
}
