/**
 * Describes an episode to the final reads of a run.
 *
 * An episode names no workload. So the built-in one that has its operations says whether an answer is only a part (`readOn`: a
 * queue is drained, a log is polled to its end), and what the answers must show (`accounts`).
 */
import { nanosPerMs } from '../base/time.ts';
import type { Accounts } from '../generator/accounts.ts';
import type { Workload } from '../generator/workload.ts';
import type { Invocation, Outcome } from '../history/event.ts';
import type { History } from '../history/history.ts';
import type { FinalReadsOptions } from '../run/read-until-agreed.ts';
import { workloadByName, workloadWith } from '../workloads/catalogue.ts';
import { type Clients, patienceMs } from './clients.ts';
import type { Cluster } from './cluster.ts';
import { deadlineMs, type Episode, invocationOf } from './episode.ts';

const pauseMs = 500;

export function finalReadsOptions(cluster: Cluster, clients: Clients, episode: Episode): FinalReadsOptions {
  const { clock } = cluster.timeline;
  const history = clients.history();
  const reads = episode.finalReads.map(invocationOf);
  const workload = workloadWith([...history.operations.functions, ...reads.map(({ f }) => f)]);
  return {
    // Simulated clients time out by themselves, and no host can be slow, so only `endsAt` limits the wait.
    plan: { nodes: cluster.nodes, operationTimeoutMs: 2 * patienceMs, convergenceDeadlineMs: Infinity },
    rounds: {
      firstPauseMs: pauseMs,
      pauseMs,
      maxFailures: reads.length,
      // A healthy node has no more parts than there were operations.
      maxParts: history.operations.length,
      endsAt: clock.now() + deadlineMs * nanosPerMs,
    },
    workload: {
      finalReads: () => reads,
      readOn: (read, answer) => workload?.readOn?.(read, answer) ?? null,
      answers: workload?.answers ?? 'other',
    },
    keys: [],
    accounts: workload ? accountsOf(workload, history) : null,
    open: { connect: async node => clients.connect(node) },
    // The simulated clients record their operations and number their processes themselves.
    recorder: {
      phase: name => clients.phase(name),
      invoke: draft => ({ ...draft, type: 'invoke', index: 0, time: clock.now() }),
      complete: (process, completion) => ({ ...completion, process, index: 0, time: clock.now() }),
    },
    firstProcess: 0,
    clock,
    yieldTurn: () => Promise.resolve(),
  };
}

interface Completed {
  readonly invocation: Invocation;
  readonly outcome: Outcome;
  readonly output: unknown;
}

/** Each key has its own accounts. Their kind is known only from a response, because a counter has the same operations as a set. */
function accountsOf(workload: Workload, { operations }: History): Accounts {
  const completed: Completed[] = [];
  for (const { f, key, input, outcome, output } of operations)
    completed.push({ invocation: { f, key, value: input }, outcome, output });
  return {
    take: (invocation, outcome, output) => void completed.push({ invocation, outcome, output }),
    areShownBy(answer, key) {
      const isCounter = workload.answers === 'set' && !Array.isArray(answer);
      const accounts = (isCounter ? workloadByName('pn-counter') : workload).accounts?.();
      if (!accounts) return true;
      for (const { invocation, outcome, output } of completed) {
        if (invocation.key === key) accounts.take(invocation, outcome, output);
      }
      return accounts.areShownBy(answer);
    },
  };
}
