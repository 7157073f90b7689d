/**
 * The first act of a run: the clients work while faults happen, and no answer may be wrong.
 */
import { present } from '../base/assert.ts';
import type { Key, ProcessId } from '../base/names.ts';
import type { Random } from '../base/random.ts';
import { nanosPerMs, nanosPerSecond } from '../base/time.ts';
import type { Accounts } from '../generator/accounts.ts';
import { stagger, timeLimit } from '../generator/timing.ts';
import { keysOf } from '../generator/workload.ts';
import type { Invocation } from '../history/event.ts';
import type { PlannedRun } from './plan.ts';
import { askClients, type Stage } from './stage.ts';

export interface SafetyOptions extends Stage, Pick<PlannedRun, 'system'> {
  /** That of the run. */
  readonly random: Random;
  readonly firstProcess: ProcessId;
  readonly onAnswer: () => void;
}

/** Final reads ask every node for every key. A long run uses many keys; the last ones are enough. */
const mostFinalKeys = 250;

/** What the second act must know about the first. */
export interface SafetyOutcome {
  readonly keys: readonly Key[];
  /** Null when it is enough that the nodes agree. */
  readonly accounts: Accounts | null;
  readonly nextProcess: ProcessId;
}

/** Lets the clients work until the time limit or the abort. */
export async function safetyAct(options: SafetyOptions): Promise<SafetyOutcome> {
  const { plan, workload, signal, firstProcess, onAnswer } = options;
  const random = options.random.fork('workload');
  const keys = new Set<Key>();
  const asked = new Map<ProcessId, Invocation>();
  const accounts = options.system.hasNoBacklog ? null : (workload.accounts?.() ?? null);
  const { nodes, concurrency, activeKeys } = plan;
  const main = workload.main({ random, nodes, concurrency, activeKeys });
  const meanIntervalNanos = plan.rate === 0 ? 0 : nanosPerSecond / plan.rate;
  const paced = stagger({ meanIntervalNanos, random: random.fork('stagger') }, main);
  const nextProcess = await askClients(options, {
    generator: timeLimit(plan.timeLimitMs * nanosPerMs, paced),
    threads: concurrency,
    signal,
    firstProcess,
    onEvent(event) {
      if (event.type === 'invoke') for (const key of keysOf(workload, event)) keys.add(key);
      if (event.type === 'ok') onAnswer();
      if (accounts === null) return;
      if (event.type === 'invoke') asked.set(event.process, event);
      else accounts.take(present(asked.get(event.process)), event.type, event.value);
      // Its process retires.
      if (event.type === 'info') asked.delete(event.process);
    },
  });
  return { keys: [...keys].slice(-mostFinalKeys), accounts, nextProcess };
}
