/**
 * The quorum proof. A replica that forwards requests looks healthy even if it never caught up. So one minority after another is
 * paused until every node has been part of a bare majority, which must accept a write and return the earlier data.
 *
 * Nodes are paused, not killed: that takes milliseconds, and loses nothing that is only in memory. All run again afterwards.
 * Some stores evict a paused node and count a majority of those that remain, so it must have rejoined before the next turn.
 */
import type { NodeName } from '../../base/names.ts';
import { withDeadline } from '../../base/time.ts';
import { awaitStatus, forEachNode } from '../../fault/node-state.ts';
import type { ProbeCheck } from '../../generator/probe.ts';
import { Attempts, isSatisfied, type ProbeOptions, repeat, runProbe } from '../../generator/run-probe.ts';
import type { QuorumRecord, QuorumTurn } from '../../history/liveness.ts';
import type { Cluster } from '../../runtime/cluster.ts';
import { damagedIn } from '../damaged.ts';
import { endDeadlineMs } from '../nemesis/heal.ts';
import { awaitSettled } from '../phases/settle.ts';
import type { Stage } from '../stage.ts';
import type { Leaders } from './leaders.ts';

export interface QuorumOptions extends Stage {
  readonly probing: ProbeOptions;
  readonly earlier: readonly ProbeCheck[];
  readonly leaders: Leaders;
}

type Outcome = Pick<QuorumTurn, 'result' | 'attempts'>;

/** Clusters that survived the loss of no minority. Later runs on them do not wait for that again. */
const fragile = new WeakSet<Cluster>();

export async function proveQuorum(options: QuorumOptions): Promise<QuorumRecord> {
  const { plan, open, leaders } = options;
  const basis = plan.quorum === 'required' ? 'required' : leaders.hasFailedOver ? 'failover' : 'none';
  const skipped = obstacleTo(options);
  if (skipped !== null) return { basis, turns: [], skipped };
  const turns: QuorumTurn[] = [];
  for (const nodes of quorumGroups(open.cluster)) turns.push(...(await proveGroup(options, nodes, basis)));
  if (turns.every(({ result }) => result !== 'ok')) fragile.add(open.cluster);
  await awaitSettled(options, plan.convergenceDeadlineMs);
  return { basis, turns };
}

/** The groups that have a minority which can be paused. */
export function quorumGroups({ groups, nodes, capabilities }: Cluster): readonly (readonly NodeName[])[] {
  const all = groups ?? [{ nodes: nodes.map(({ name }) => name), faults: true, capabilities }];
  return all
    .filter(each => each.faults && each.capabilities.has('pause') && each.nodes.length >= 3)
    .map(each => each.nodes);
}

function obstacleTo({ plan, open }: Stage): string | null {
  if (plan.attach !== undefined) return 'ordeal did not start these nodes';
  if (quorumGroups(open.cluster).length === 0) return 'that takes three nodes that can be paused';
  if (damagedIn({ open }).length > 0) return 'a node has damaged files';
  if (plan.quorum === 'required') return null;
  if (fragile.has(open.cluster)) return 'this cluster did not survive the loss of a minority before';
  const isExcepted = plan.claims?.except.some(
    ({ guarantees, under = ['pause'], workloads = [plan.workload], majority }) =>
      !majority &&
      under.includes('pause') &&
      workloads.includes(plan.workload) &&
      guarantees.some(each => each !== 'consistency'),
  );
  return isExcepted ? 'the claims have an exception for pauses' : null;
}

async function proveGroup(
  options: QuorumOptions,
  nodes: readonly NodeName[],
  basis: QuorumRecord['basis'],
): Promise<readonly QuorumTurn[]> {
  const { plan, open, leaders, signal } = options;
  const turns: QuorumTurn[] = [];
  const unproven = new Set(nodes);
  // Only a new leader shows the data of a node that forwards reads, unless its own copy can be read.
  const unpaused = new Set(basis === 'required' || (basis === 'failover' && !open.replica) ? nodes : []);
  for (const paused of minoritiesOf(nodes, leaders.latest)) {
    const needed = nodes.filter(node => !paused.includes(node));
    const isProof = needed.some(node => unproven.has(node));
    if (signal.aborted || !(isProof || paused.some(node => unpaused.has(node)))) continue;
    const previous = turns.at(-1);
    if (previous) await awaitRejoin(options, previous.paused);
    if (signal.aborted) break;
    const canFail = basis === 'required' || (basis === 'failover' && isProof);
    const deadlineMs = (canFail ? 3 : 1) * plan.convergenceDeadlineMs;
    const outcome = await whilePaused(options, paused, () => probeWithout(options, paused, deadlineMs));
    turns.push({ paused, needed, ...outcome });
    if (outcome.result === 'lost' || (basis === 'required' && outcome.result !== 'ok')) break;
    for (const node of paused) unpaused.delete(node);
    if (outcome.result !== 'no-write') for (const node of needed) unproven.delete(node);
  }
  return turns;
}

/** Largest minorities of neighbours. The first two are disjoint and spare the leader, so a healthy store needs no election. */
function minoritiesOf(nodes: readonly NodeName[], leader: NodeName | undefined): readonly (readonly NodeName[])[] {
  const size = Math.floor((nodes.length - 1) / 2);
  const order = nodes.toSorted((a, b) => Number(b === leader) - Number(a === leader));
  const starts = new Set([1, 1 + size, ...order.keys()]);
  return Array.from(starts, start => [...order, ...order].slice(start, start + size));
}

/** Waits until the store is formed and these nodes show a new write. If they never do, the next turn shows whether that matters. */
async function awaitRejoin(options: QuorumOptions, resumed: readonly NodeName[]): Promise<void> {
  const { plan, probing } = options;
  const deadlineMs = plan.convergenceDeadlineMs;
  await awaitSettled(options, deadlineMs);
  await runProbe({
    ...probing,
    readers: probing.readers.filter(node => resumed.includes(node)),
    writers: probing.writers.filter(node => resumed.includes(node)),
    settled: undefined,
    writeDeadlineMs: deadlineMs,
    checkDeadlinesMs: [deadlineMs / 3, deadlineMs],
  });
}

async function whilePaused(
  { open: { cluster }, clock, signal }: Stage,
  nodes: readonly NodeName[],
  task: () => Promise<Outcome>,
): Promise<Outcome> {
  const { processes } = cluster;
  const change = (action: 'pause' | 'resume', wanted: 'paused' | 'running'): Promise<void> =>
    forEachNode(nodes, node =>
      withDeadline({ clock, deadlineMs: endDeadlineMs({}), what: `${action} of ${node}` }, async () => {
        await processes[action](node);
        const { status } = await awaitStatus({ clock, inspect: () => processes.inspect(node) }, now => now === wanted);
        if (status !== wanted) throw new Error(`${status} after the quorum proof tried to ${action} it`);
      }),
    ).catch((error: unknown) => {
      // A node that died is reported as a crash.
      if (!signal.aborted) throw error;
    });
  try {
    await change('pause', 'paused');
    return await task();
  } finally {
    await change('resume', 'running');
  }
}

async function probeWithout(
  { probing, earlier }: QuorumOptions,
  paused: readonly NodeName[],
  deadlineMs: number,
): Promise<Outcome> {
  const options: ProbeOptions = {
    ...probing,
    nodes: probing.nodes.filter(node => !paused.includes(node)),
    // Updates may reach a node only by way of a paused one.
    visibility: 'some-node',
    readers: [],
    writers: [],
    settled: undefined,
    writeDeadlineMs: deadlineMs,
    checkDeadlinesMs: [deadlineMs / 3, deadlineMs],
  };
  const observed = await runProbe(options);
  if (!observed.writes.some(({ result }) => result === 'ok')) return { result: 'no-write', attempts: observed.writes };
  if (!isSatisfied(observed)) return { result: 'no-write', attempts: observed.checks };
  for (const check of earlier) {
    const attempts = await readEarlier(options, check, deadlineMs);
    const has = (wanted: string): boolean => attempts.some(({ result }) => result === wanted);
    if (!has('ok')) return { result: has('stale') ? 'lost' : 'unreadable', attempts };
  }
  return { result: 'ok', attempts: [] };
}

async function readEarlier(options: ProbeOptions, check: ProbeCheck, deadlineMs: number): Promise<Outcome['attempts']> {
  const attempts = new Attempts(options);
  await repeat(options, deadlineMs, async () => {
    for (const node of options.nodes)
      if (await attempts.make(node, async client => ((await check(client)) ? 'ok' : 'stale'))) return true;
    return false;
  });
  return attempts.latest();
}
