/**
 * The end of an episode: nothing is wrong any more, and every node is asked for everything until all give the same answers. The
 * checkers judge the last ones.
 *
 * An episode names no workload. So the built-in one that has its operations says, as in a run, whether an answer is only a part
 * (`readOn`: a queue is drained, a log is polled to its end), and what the answers must show (`accounts`).
 */
import { OrdealError } from '../base/errors.ts';
import { groupBy } from '../base/group-by.ts';
import type { NodeName } from '../base/names.ts';
import { finalStatements } from '../checker/convergence/final-reads.ts';
import { createStandings, haveAgreed } from '../checker/convergence/standings.ts';
import type { Workload } from '../generator/workload.ts';
import { answersOf, workloadByName, workloadWith } from '../workloads/catalogue.ts';
import type { Invocation } from '../history/event.ts';
import { type History, phaseStart } from '../history/history.ts';
import type { Clients } from './clients.ts';
import type { Cluster } from './cluster.ts';
import type { ClientRequest } from './episode.ts';

const pauseMs = 500;
/** How long the nodes have to agree. */
export const deadlineMs = 10_000;

/** Errors: `NOTHING_ANSWERED`. */
export async function readFinally(cluster: Cluster, clients: Clients, reads: readonly ClientRequest[]): Promise<void> {
  const { timeline, nodes } = cluster;
  const endMs = timeline.nowMs + deadlineMs;
  const before = clients.succeeded;
  const { operations } = clients.history();
  const workload = workloadWith([...operations.functions, ...reads.map(({ f }) => f)]);
  const unfinished = new Set<NodeName>();
  // A node may never come to an end, and may take no time. One that is healthy has no more parts than there were operations.
  const askToTheEnd = (node: NodeName, read: Invocation, partsLeft = operations.length): void =>
    clients.ask(node, read, answer => {
      const further = workload?.readOn?.(read, answer);
      if (further) unfinished.add(node);
      else unfinished.delete(node);
      if (further && partsLeft > 0) askToTheEnd(node, further, partsLeft - 1);
    });
  clients.phase('heal');
  clients.phase('final-reads');
  while (timeline.nowMs < endMs) {
    await cluster.advance(timeline.nowMs + pauseMs);
    for (const { f, key = null, value = null } of reads) {
      for (const node of nodes) askToTheEnd(node, { f, key, value });
      await clients.answered();
    }
    if (unfinished.size === 0 && haveAnsweredAlike(clients.history(), reads, workload)) return;
  }
  if (clients.succeeded > before) return;
  throw new OrdealError(`no read has succeeded since everything was healed ${deadlineMs / 1000} s ago`, {
    code: 'NOTHING_ANSWERED',
    hint: 'unless the nodes rejected the reads: a simulated node may await only its simulated machine, not real timers, files or sockets',
  });
}

/** Whether other operations have succeeded, but a node has never answered one of its final reads, or still had more to give. */
export function isStuckInFinalReads(history: History): boolean {
  const begin = phaseStart(history, 'final-reads')?.index ?? Infinity;
  const workload = workloadWith(history.operations.functions);
  const all = [...history.operations];
  const finals = all.filter(({ call }) => call > begin);
  const reading = new Set(finals.map(({ f, input }) => JSON.stringify([f, input])));
  if (all.every(({ f, input, outcome }) => outcome !== 'ok' || reading.has(JSON.stringify([f, input])))) return false;
  return [...groupBy(finals, ({ node, f, key }) => JSON.stringify([node, f, key])).values()].some(reads => {
    const last = reads.findLast(({ outcome }) => outcome === 'ok');
    return !last || Boolean(workload?.readOn?.({ f: last.f, key: last.key, value: last.input }, last.output));
  });
}

function haveAnsweredAlike(history: History, reads: readonly ClientRequest[], workload?: Workload): boolean {
  const standings = createStandings(answersOf(history));
  for (const statement of finalStatements(history)) standings.take(statement);
  const wanted = { nodes: history.header.nodes, reads: reads.map(({ f, key = null }) => ({ f, key })) };
  if (!haveAgreed(standings, wanted)) return false;
  // Nodes that work in the background may agree on an old state.
  return [...standings.subjects.values()].every(({ key, said }) => {
    const answer = [...said.values()][0]?.value;
    // A counter has the same operations as a set.
    const accounts = (
      workload?.answers === 'set' && !Array.isArray(answer) ? workloadByName('pn-counter') : workload
    )?.accounts?.();
    for (const one of history.operations) {
      if (one.key === key) accounts?.take({ f: one.f, key, value: one.input }, one.outcome, one.output);
    }
    return accounts?.areShownBy(answer) ?? true;
  });
}
