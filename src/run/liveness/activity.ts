/**
 * Watches the events of a run to learn what is normal for this store, so that the liveness probe demands no more.
 *
 * Habits are learnt only while no fault is active, and never across one: a change of leader must not look like two nodes
 * that serve side by side.
 */
import type { NodeName, ProcessId } from '../../base/names.ts';
import { unusedNumber } from '../../generator/trial.ts';
import type { CompletionEvent, HistoryEvent, InvokeEvent, PhaseName } from '../../history/event.ts';
import { isWrite } from '../../workloads/writes.ts';

export class Activity {
  nextProcess: ProcessId = 0;
  /** The greatest number used as a key or an argument, apart from those of the self-test. */
  greatestNumber = 0;
  /** The last successful invocation of each function in the main phase. Read-only transactions are left out. */
  readonly lastSuccess = new Map<string, InvokeEvent>();
  /** The functions invoked in the main phase, likewise. */
  readonly invoked = new Set<string>();
  /** Nodes that answered a final read, and whether they answered their latest one. */
  readonly finalReaders = new Map<NodeName, boolean>();
  /** By node: it succeeds again after another node did. */
  readonly servesAlongside = new Habit();
  /** By function: it fails between two successes on the same node. */
  readonly failsRoutinely = new Habit();
  private readonly pending = new Map<ProcessId, InvokeEvent>();
  private phase: PhaseName = 'start';
  private activeFaults = 0;
  private lastNode: NodeName | null = null;
  /** Since the last fault, by node: the functions that succeeded, and whether they have failed since. */
  private readonly recent = new Map<NodeName, Map<string, boolean>>();

  see(event: HistoryEvent): void {
    if (event.type === 'invoke') this.invoke(event);
    else if ('process' in event) this.complete(event);
    else if (event.type === 'phase') this.phase = event.name;
    else if (event.type === 'fault') {
      this.activeFaults += event.phase === 'begin' ? 1 : -1;
      this.recent.clear();
    }
  }

  private invoke(event: InvokeEvent): void {
    this.pending.set(event.process, event);
    this.nextProcess = Math.max(this.nextProcess, event.process + 1);
    for (const used of [event.key, event.value]) {
      if (typeof used === 'number' && used > this.greatestNumber && used < unusedNumber)
        this.greatestNumber = Math.ceil(used);
    }
  }

  private complete({ process, type }: CompletionEvent): void {
    const invocation = this.pending.get(process);
    this.pending.delete(process);
    if (invocation === undefined || invocation.node === null) return;
    const { node, f } = invocation;
    if (this.phase === 'final-reads' && (type === 'ok' || this.finalReaders.has(node)))
      this.finalReaders.set(node, type === 'ok');
    if (this.phase !== 'main') return;
    if (isWrite(invocation, [])) {
      this.invoked.add(f);
      if (type === 'ok') this.lastSuccess.set(f, invocation);
    }
    if (this.activeFaults > 0) return;
    const functions = this.recent.get(node);
    if (type === 'fail' && functions?.has(f)) functions.set(f, true);
    if (type !== 'ok') return;
    this.servesAlongside.observe(node, functions !== undefined && this.lastNode !== node);
    this.failsRoutinely.observe(f, functions?.get(f) === true);
    this.recent.set(node, (functions ?? new Map<string, boolean>()).set(f, false));
    this.lastNode = node;
  }
}

const minimumCount = 3;
const minimumShare = 0.2;

/** Something that accompanies too many successes to be an accident. */
class Habit {
  private readonly counts = new Map<string, { seen: number; total: number }>();

  observe(subject: string, isSeen: boolean): void {
    const count = this.counts.get(subject) ?? { seen: 0, total: 0 };
    count.total++;
    if (isSeen) count.seen++;
    this.counts.set(subject, count);
  }

  holdsFor(subject: string): boolean {
    const { seen = 0, total = 0 } = this.counts.get(subject) ?? {};
    return seen >= Math.max(minimumCount, minimumShare * total);
  }
}
