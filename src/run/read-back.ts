/**
 * Reads every key of an inventory after healing. Final reads repeat each key on each node, which is too slow for thousands of keys,
 * so they get only the keys that looked wrong here. A wrong response in this phase proves no loss: the node may still be catching up.
 */
import type { Key, ProcessId } from '../base/names.ts';
import { nanosPerMs, sleep } from '../base/time.ts';
import type { Generator } from '../generator/generator.ts';
import type { Inventory } from '../generator/inventory.ts';
import { done } from '../generator/step.ts';
import type { CompletionEvent, Completion, Invocation } from '../history/event.ts';
import { isFailure } from './interpreter/backoff.ts';
import { askClients, type Stage } from './stage.ts';

export interface ReadBack {
  /** The keys for the final reads. */
  readonly keys: readonly Key[];
  readonly nextProcess: ProcessId;
}

/** Up to this many reads, every node is asked for every key. Beyond it, the nodes share the keys. */
const mostReads = 6_000;
const mostSuspects = 100;
const sampleSize = 30;
const pauseMs = 250;
/** After so many failures in a row, a thread leaves its node alone until the next round. */
const mostFailures = 3;

export async function readBack(stage: Stage, inventory: Inventory, firstProcess: ProcessId): Promise<ReadBack> {
  const { plan, workload, clock, signal } = stage;
  const all = inventory.keys();
  const unconfirmed = new Set(all);
  const contradicted = new Set<Key>();
  const see = ({ key }: Invocation, { type, value = null }: Completion): void => {
    if (type !== 'ok' || key === null) return;
    if (inventory.areShownBy(value, key)) unconfirmed.delete(key);
    else contradicted.add(key);
  };
  let nextProcess = firstProcess;
  let progressAt = clock.now();
  for (let round = 0, keys = all; keys.length > 0 && !signal.aborted; round++) {
    const before = unconfirmed.size;
    const reads = workload.finalReads(keys);
    const isShared = round === 0 && keys.length * plan.nodes.length > mostReads;
    const queues = plan.nodes.map((_, node) =>
      reads.filter((_read, at) => !isShared || at % plan.nodes.length === node),
    );
    nextProcess = await sendAll(stage, { queues, see, firstProcess: nextProcess });
    const hasProgressed = unconfirmed.size < before;
    if (hasProgressed) progressAt = clock.now();
    if (unconfirmed.size <= mostSuspects || clock.now() - progressAt >= plan.convergenceDeadlineMs * nanosPerMs) break;
    keys = hasProgressed ? [...unconfirmed] : evenSample([...unconfirmed], sampleSize);
    await sleep(clock, pauseMs, signal).catch(() => undefined);
  }
  const suspects = [unconfirmed, contradicted].flatMap(keys => evenSample([...keys], mostSuspects));
  return { keys: [...new Set([...evenSample(all, sampleSize), ...suspects])], nextProcess };
}

export interface Sending {
  /** For each node of the plan. They are emptied, and nodes may share one. */
  readonly queues: readonly Invocation[][];
  readonly see: (invocation: Invocation, completion: CompletionEvent) => void;
  readonly firstProcess: ProcessId;
}

/** Sends each request once, as fast as the store responds. Returns the number of the next process. */
export async function sendAll(stage: Stage, { queues, see, firstProcess }: Sending): Promise<ProcessId> {
  const { plan, signal } = stage;
  const threads = Math.max(plan.concurrency, plan.nodes.length);
  const failures = new Map<number, number>();
  const inFlight = new Map<number, Invocation>();
  const isSilent = (completion: Completion): boolean => isFailure(completion) && completion.errorCode !== 'wrong-node';
  for (const queue of new Set(queues)) queue.reverse();
  // It may keep state, because only the interpreter calls it, and that sends whatever it gets.
  const generator: Generator<Invocation> = {
    next({ thread }) {
      const value = failures.get(thread) === mostFailures ? undefined : queues[thread % queues.length]?.pop();
      if (value === undefined) return done;
      inFlight.set(thread, value);
      return { kind: 'invoke', value, next: generator };
    },
    after(event, thread) {
      const invocation = inFlight.get(thread);
      if (event.type === 'invoke' || invocation === undefined) return generator;
      failures.set(thread, isSilent(event) ? (failures.get(thread) ?? 0) + 1 : 0);
      see(invocation, event);
      return generator;
    },
  };
  return await askClients(stage, { generator, threads, isFailure: isSilent, signal, firstProcess });
}

function evenSample(keys: readonly Key[], count: number): readonly Key[] {
  const stride = Math.ceil(keys.length / count);
  return keys.filter((_, at) => at % stride === 0);
}
