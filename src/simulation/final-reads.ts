/**
 * The end of an episode: nothing is wrong any more, and every node is asked for everything until all give the same answers. The
 * checkers judge the last ones.
 */
import { OrdealError } from '../base/errors.ts';
import type { Key, NodeName } from '../base/names.ts';
import { finalStatements } from '../checker/convergence/final-reads.ts';
import { createStandings, haveAgreed } from '../checker/convergence/standings.ts';
import { elementAccounts, sumAccounts } from '../generator/accounts.ts';
import { answersOf } from '../generator/workloads/catalogue.ts';
import type { History } from '../history/history.ts';
import type { Clients } from './clients.ts';
import type { Cluster } from './cluster.ts';
import type { ClientRequest } from './episode.ts';

const pauseMs = 500;
/** How long the nodes have to agree. */
const deadlineMs = 10_000;

/** Errors: `NOTHING_ANSWERED`. */
export async function readFinally(cluster: Cluster, clients: Clients, reads: readonly ClientRequest[]): Promise<void> {
  const { timeline, nodes } = cluster;
  const endMs = timeline.nowMs + deadlineMs;
  const before = clients.succeeded;
  clients.phase('heal');
  clients.phase('final-reads');
  while (timeline.nowMs < endMs) {
    await cluster.advance(timeline.nowMs + pauseMs);
    for (const read of reads) {
      for (const node of nodes) clients.ask(node, read);
      await clients.answered();
    }
    if (haveAnsweredAlike(clients.history(), nodes, reads)) return;
  }
  if (clients.succeeded > before) return;
  throw new OrdealError(`no read has succeeded since everything was healed ${deadlineMs / 1000} s ago`, {
    code: 'NOTHING_ANSWERED',
    hint: 'if the nodes did not refuse: a simulated node may wait only for what its machine gives it: not for a timer of its own, a file or a socket',
  });
}

function haveAnsweredAlike(history: History, nodes: readonly NodeName[], reads: readonly ClientRequest[]): boolean {
  const standings = createStandings(answersOf(history));
  for (const statement of finalStatements(history)) standings.take(statement);
  if (!haveAgreed(standings, { nodes, reads: reads.map(({ f, key = null }) => ({ f, key })) })) return false;
  return [...standings.subjects.values()].every(({ key, said }) =>
    showsAdditions(history, key, [...said.values()][0]?.value),
  );
}

/** Nodes that add in the background may agree on an old set, or on an old sum. */
function showsAdditions({ operations }: History, key: Key | null, answer: unknown): boolean {
  const additions = [...operations].filter(one => one.f === 'add' && one.key === key);
  if (additions.length === 0) return true;
  const accounts = Array.isArray(answer) ? elementAccounts('add') : sumAccounts();
  for (const { f, input, outcome } of additions) accounts.take({ f, key, value: input }, outcome);
  return accounts.areShownBy(answer);
}
