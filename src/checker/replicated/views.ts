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
  /** Steps that were reported, and from which nothing more is concluded. */
  readonly ignored: Set<Vertex> = new Set();
  private readonly computed: Vertex[] = [];
  private readonly empty: View;

  constructor(steps: readonly Step[]) {
    const completed: Vertex[][] = [];
    for (const step of steps.toSorted(byCompletion)) {
      const { operation, replica } = step;
      let slot = this.replicas.lastIndexOf(replica);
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
    return other.targets.some(target => target === viewer || this.hasSeen(viewer, target));
  }

  link([source, target]: Link): void {
    this.dropFrom(target);
    source.targets = [...source.targets, target];
    target.sources = [...target.sources, source];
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

  private compute({ previous, sources }: Vertex): View {
    let view = this.empty;
    for (const each of previous) view = this.merge(view, this.after(each));
    for (const each of sources) {
      const clock = this.of(each).clock.with(each.slot, this.latest(each, each.slot));
      view = this.merge(view, { clock, heads: [each], hidden: nothing });
    }
    return view;
  }

  /** What a step passes on to the next ones of its replica. */
  private after(vertex: Vertex): View {
    const view = this.of(vertex);
    const { clock, heads, hidden } = view;
    if (vertex.step.kind !== 'read') return { clock, heads: [vertex], hidden: nothing };
    const isSame = vertex.step.values.length > 0 || hidden === heads || this.ignored.has(vertex);
    return isSame ? view : { clock, heads, hidden: heads };
  }

  private merge(one: View, other: View): View {
    if (one === this.empty || one === other) return other;
    const heads = one.heads.filter(head => !other.heads.some(newer => this.hasSeen(newer, head)));
    for (const head of other.heads) {
      if (!one.heads.some(newer => newer === head || this.hasSeen(newer, head))) heads.push(head);
    }
    return {
      clock: one.clock === other.clock ? one.clock : one.clock.map((call, slot) => Math.max(call, other.clock[slot]!)),
      heads,
      hidden: heads.filter(head => one.hidden.includes(head) || other.hidden.includes(head)),
    };
  }
}

export function byCompletion(
  { operation: one }: Pick<Step, 'operation'>,
  { operation: other }: Pick<Step, 'operation'>,
): number {
  return one.return === other.return ? one.call - other.call : one.return - other.return;
}

/** Of steps in order of completion, those that completed before this call and before no other such step began. */
export function latestBefore(completed: readonly Vertex[], call: number): readonly Vertex[] {
  const latest: Vertex[] = [];
  let lastCall = -1;
  let at = completed.length - 1;
  if (at >= 0 && completed[at]!.return > call) at = countWhile(at, index => completed[index]!.return < call) - 1;
  for (; at >= 0 && completed[at]!.return > lastCall; at--) {
    latest.push(completed[at]!);
    lastCall = Math.max(lastCall, completed[at]!.call);
  }
  return latest;
}
