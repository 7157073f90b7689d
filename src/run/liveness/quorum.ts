/**
 * The quorum proof. A replica that forwards requests looks healthy even if it never caught up. So one minority after another is
 * paused until every node has been part of a bare majority, which must accept a write and return the earlier data.
 *
 * If followers forward reads, a node's data shows only while it leads. So the leader is then paused until each node has led.
 *
 * Nodes are paused, not killed: that takes milliseconds, and loses nothing that is only in memory. All run again afterwards.
 * Some stores evict a paused node and count a majority of those that remain, so it must have rejoined before the next turn.
 */
import type { NodeName } from '../../base/names.ts';
import { withDeadline } from '../../base/time.ts';
import { awaitStatus, forEachNode } from '../../fault/node-state.ts';
import { isSatisfied, type ProbeOptions, runProbe } from '../../generator/run-probe.ts';
import type { QuorumRecord, QuorumTurn } from '../../history/liveness.ts';
import type { Cluster } from '../../runtime/cluster.ts';
import { damagedIn } from '../damaged.ts';
import { deadlines, endDeadlineMs } from '../nemesis/heal.ts';
import { awaitSettled } from '../phases/settle.ts';
import { allowanceMs } from '../recovery/allowances.ts';
import type { Stage } from '../stage.ts';
import type { Leaders } from './leaders.ts';
import { type Earlier, findChanged, type Outcome } from './read-earlier.ts';

export interface QuorumOptions extends Stage {
  readonly probing: ProbeOptions;
  /** That of each workload of the mix. */
  readonly earlier: readonly Earlier[];
  readonly leaders: Leaders;
  /** Gets the nodes that have led while the data was read. */
  readonly shown: Set<NodeName>;
  /** Whether there is time to depose leaders until each node has led. */
  readonly showsEachReplica: boolean;
  readonly wrapUp?: AbortSignal | undefined;
}

/** The worst outcome of a turn, with that of each workload whose data failed. */
interface SharedOutcome extends Outcome {
  readonly failures?: ReadonlyMap<Earlier, Outcome>;
}

type Turn = QuorumTurn & SharedOutcome;

export interface SharedProof extends QuorumRecord {
  readonly turns: readonly Turn[];
}

const passed: Outcome = { result: 'ok', attempts: [] };

/** Clusters that survived the loss of no minority. Later runs on them do not wait for that again. */
const fragile = new WeakSet<Cluster>();

export async function proveQuorum(options: QuorumOptions): Promise<SharedProof> {
  const { plan, open, leaders } = options;
  const basis = plan.quorum === 'required' ? 'required' : leaders.hasFailedOver ? 'failover' : 'none';
  const skipped = obstacleTo(options);
  if (skipped !== null) return { basis, turns: [], skipped };
  const turns: Turn[] = [];
  for (const nodes of quorumGroups(open.cluster)) turns.push(...(await proveGroup(options, nodes, basis)));
  if (turns.every(({ result }) => result !== 'ok')) fragile.add(open.cluster);
  await awaitSettled(options, allowanceMs(plan, 'unsettled'));
  return { basis, turns };
}

/** The proof as one workload saw it. Only the workload that made the new writes gets the turns in which they failed. */
export function partOfProof(proof: SharedProof, own: Earlier, writer: Earlier): QuorumRecord {
  const turns = proof.turns.flatMap(({ failures, ...turn }) => {
    if (failures) return [{ ...turn, ...(failures.get(own) ?? passed) }];
    return own === writer ? [turn] : [];
  });
  return { ...proof, turns };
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
  return excusesPauses(plan) ? 'the claims have an exception for pauses' : null;
}

/** Whether the claims let this workload lose its data or its service while a minority is paused. */
export function excusesPauses({ quorum, claims, workload }: Stage['plan']): boolean {
  if (quorum === 'required' || !claims) return false;
  return claims.except.some(
    ({ guarantees, under = ['pause'], workloads = [workload], majority }) =>
      !majority &&
      under.includes('pause') &&
      workloads.includes(workload) &&
      guarantees.some(each => each !== 'consistency'),
  );
}

async function proveGroup(
  options: QuorumOptions,
  nodes: readonly NodeName[],
  basis: QuorumRecord['basis'],
): Promise<readonly Turn[]> {
  const { open, leaders, signal } = options;
  const turns: Turn[] = [];
  const unproven = new Set(nodes);
  // Only a new leader shows the data of a node that forwards reads, unless its own copy can be read.
  const unpaused = new Set(basis === 'required' || (basis === 'failover' && !open.replica) ? nodes : []);
  for (const paused of minoritiesOf(nodes, leaders.latest)) {
    const needed = nodes.filter(node => !paused.includes(node));
    const isProof = needed.some(node => unproven.has(node));
    if (signal.aborted || !(isProof || paused.some(node => unpaused.has(node)))) continue;
    const canFail = basis === 'required' || (basis === 'failover' && isProof);
    const outcome = await takeTurn(options, turns, { paused, needed, canFail });
    if (outcome === null) break;
    if (outcome.result === 'lost' || (basis === 'required' && outcome.result !== 'ok')) break;
    for (const node of paused) unpaused.delete(node);
    if (outcome.result !== 'no-write') for (const node of needed) unproven.delete(node);
  }
  if (options.showsEachReplica && hidesFollowers(options))
    await deposeLeaders(options, turns, { nodes, canFail: basis === 'required' });
  return turns;
}

/** Whether nothing but a change of leader is sure to show the data of a follower. */
export function hidesFollowers({ open, leaders }: Pick<QuorumOptions, 'open' | 'leaders'>): boolean {
  return leaders.hasFailedOver && !open.replica;
}

/** The store chooses its leader, so a node may still not have led after as many turns as there are followers. */
async function deposeLeaders(
  options: QuorumOptions,
  turns: Turn[],
  { nodes, canFail }: { readonly nodes: readonly NodeName[]; readonly canFail: boolean },
): Promise<void> {
  const { leaders, shown, wrapUp } = options;
  for (let left = nodes.length - 1; left > 0 && nodes.some(node => !shown.has(node)); left--) {
    const { latest } = leaders;
    if (wrapUp?.aborted || !latest || !nodes.includes(latest) || turns.some(({ result }) => result !== 'ok')) return;
    const former = nodes.filter(node => node !== latest && shown.has(node));
    const paused = [latest, ...former].slice(0, minoritySize(nodes));
    const needed = nodes.filter(node => !paused.includes(node));
    if ((await takeTurn(options, turns, { paused, needed, canFail })) === null) return;
  }
}

/** Adds a turn, once the nodes of the last one have rejoined. Returns null after the abort. */
async function takeTurn(
  options: QuorumOptions,
  turns: Turn[],
  { paused, needed, canFail }: Pick<QuorumTurn, 'paused' | 'needed'> & { readonly canFail: boolean },
): Promise<Outcome | null> {
  const previous = turns.at(-1);
  if (previous) await awaitRejoin(options, previous.paused);
  if (options.signal.aborted) return null;
  const deadlineMs = allowanceMs(options.plan, canFail ? 'rejected-write' : 'second-look');
  const outcome = await whilePaused(options, paused, async () => {
    const probed = await probeWithout(options, paused, deadlineMs);
    if (probed.result === 'ok' && hidesFollowers(options)) await noteLeader(options, needed);
    return probed;
  });
  turns.push({ paused, needed, ...outcome });
  return outcome;
}

/** The recorded roles may be a second old, so the nodes are asked. A store without roles names its leader in redirects. */
async function noteLeader(
  { open, leaders, shown, clock, signal }: QuorumOptions,
  running: readonly NodeName[],
): Promise<void> {
  const limit = { clock, signal, deadlineMs: deadlines.askMs, what: 'a node' };
  const ask = (node: NodeName) => withDeadline(limit, async stop => await open.role?.(node, stop)).catch(() => null);
  const roles = await Promise.all(running.map(ask));
  leaders.latest = running.find((_, at) => roles[at]?.leads) ?? leaders.latest;
  if (leaders.latest && running.includes(leaders.latest)) shown.add(leaders.latest);
}

function minoritySize(nodes: readonly NodeName[]): number {
  return Math.floor((nodes.length - 1) / 2);
}

/** Largest minorities of neighbours. The first two are disjoint and spare the leader, so a healthy store needs no election. */
function minoritiesOf(nodes: readonly NodeName[], leader: NodeName | undefined): readonly (readonly NodeName[])[] {
  const size = minoritySize(nodes);
  const order = nodes.toSorted((a, b) => Number(b === leader) - Number(a === leader));
  const starts = new Set([1, 1 + size, ...order.keys()]);
  return Array.from(starts, start => [...order, ...order].slice(start, start + size));
}

/** Waits until the store is formed and these nodes show a new write. If they never do, the next turn shows whether that matters. */
async function awaitRejoin(options: QuorumOptions, resumed: readonly NodeName[]): Promise<void> {
  const { plan, probing } = options;
  const deadlineMs = allowanceMs(plan, 'second-look');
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
  task: () => Promise<SharedOutcome>,
): Promise<SharedOutcome> {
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
): Promise<SharedOutcome> {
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
  const outcomes = await Promise.all(earlier.map(each => findChanged(each, options.nodes, deadlineMs)));
  const failures = new Map(earlier.flatMap((each, at) => (outcomes[at] ? [[each, outcomes[at]] as const] : [])));
  const worst = outcomes.find(each => each?.result === 'lost') ?? outcomes.find(each => each !== null) ?? passed;
  return { ...worst, failures };
}
