/**
 * Decides which final reads a node may leave to a leader. The run and the checker both ask here, so the run stops reading
 * exactly when the checker is satisfied.
 *
 * A node defers a read if its last response to it is `wrong-node` and that of one other node is a success. Each key may
 * have its own leader. Where nodes served reads side by side outside a fault, none may defer: one that now does has not rejoined.
 */
import type { NodeName } from '../../base/names.ts';
import type { OperationErrorCode } from '../../history/error-code.ts';
import type { Outcome } from '../../history/event.ts';
import { type Subject, subjectName } from './standings.ts';

export interface Response extends Subject {
  readonly node: NodeName | null;
  readonly outcome: Outcome;
  readonly errorCode?: OperationErrorCode | undefined;
  /** The same number for operations that lie wholly between the same two faults. Null if a fault overlaps it. */
  readonly calmPeriod: number | null;
  readonly isFinal: boolean;
}

type Node = Response['node'];

export class Leadership {
  private readonly sharedFunctions = new Set<string>();
  /** By function and node: the subjects that the node has served in this calm period, since it last failed. */
  private readonly served = new Map<string, Set<string>>();
  private readonly lastServer = new Map<string, Node>();
  private readonly finals = new Map<string, Map<Node, Response>>();
  private calmPeriod = 0;

  /** Takes operations in the order of their completion. */
  see(response: Response): void {
    const { node, f, outcome, calmPeriod, isFinal } = response;
    if (this.sharedFunctions.has(f)) return;
    const subject = subjectName(response);
    if (isFinal) this.finals.set(subject, (this.finals.get(subject) ?? new Map<Node, Response>()).set(node, response));
    if (calmPeriod === null) return;
    if (calmPeriod !== this.calmPeriod) {
      this.calmPeriod = calmPeriod;
      this.served.clear();
      this.lastServer.clear();
    }
    const streak = `${f} ${node}`;
    if (outcome !== 'ok') return void this.served.delete(streak);
    const served = this.served.get(streak) ?? new Set<string>();
    if (served.has(subject) && this.lastServer.get(subject) !== node) this.sharedFunctions.add(f);
    this.served.set(streak, served.add(subject));
    this.lastServer.set(subject, node);
  }

  defers(node: Node, read: Subject): boolean {
    return this.rejection(node, read)?.errorCode === 'wrong-node';
  }

  /** The node's last response to this final read, if it is a failure while a single other node serves it. */
  rejection(node: Node, read: Subject): Response | null {
    const last = this.finals.get(subjectName(read));
    const own = last?.get(node);
    if (!last || own?.outcome !== 'fail' || this.sharedFunctions.has(read.f)) return null;
    return [...last.values()].filter(({ outcome }) => outcome === 'ok').length === 1 ? own : null;
  }
}
