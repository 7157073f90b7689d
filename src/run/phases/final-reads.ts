/** Final reads: every node is read until the replicas agree. A test template runs its last command. */
import type { NodeName } from '../../base/names.ts';
import type { Copies } from '../../checker/convergence/last-answers.ts';
import { crashAimOf } from '../../fault/kinds/crash-state.ts';
import type { FinalReadsEnd } from '../convergence-deadline.ts';
import { damagedIn, stoppedByDamage } from '../damaged.ts';
import { deadlines } from '../nemesis/heal.ts';
import { readBack } from '../read-back.ts';
import { readUntilAgreed } from '../read-until-agreed.ts';
import { replicaOf, type ReplicaState } from '../replica.ts';
import type { Healed } from './heal.ts';
import type { LoadedData } from './load-data.ts';
import type { PhaseResult, StartedRun } from './phase.ts';
import { neverSettled, type Settled } from './settle.ts';
import type { WorkloadResult } from './workload.ts';

export interface FinalReads extends PhaseResult {
  /** Whether the replicas agreed before the deadline. */
  readonly agreed: boolean;
}

interface Inputs {
  readonly data: LoadedData;
  readonly workload: WorkloadResult | null;
  readonly healed: Healed;
  readonly settled: Settled;
}

export async function finalReads(run: StartedRun, inputs: Inputs): Promise<FinalReads> {
  const { healed, settled } = inputs;
  if (settled.isSkipped) return { agreed: false, facts: trafficOf(run) };

  const end = await readEveryNode(run, inputs);
  const agreed = end === 'agreed';
  if (!agreed && !run.signal.aborted) run.misconfiguration.requireLogins(damagedIn(run));
  const notReady = agreed && settled.missing !== null ? await neverSettled(run, healed.graceMs) : [];
  await run.tests?.last();
  return { agreed, facts: { notReady, ...(end === 'stalled' && { stalled: true }), ...trafficOf(run) } };
}

async function readEveryNode(run: StartedRun, { data, workload, healed }: Inputs): Promise<FinalReadsEnd> {
  const { keys, nextProcess } = await readBack(run, {
    keys: workload?.keys ?? [],
    inventory: workload?.inventory,
    cold: data.cold,
    nextProcess: workload?.nextProcess ?? data.nextProcess,
  });
  const damaged = damagedIn(run);
  const { checkers } = run.workload;
  return await readUntilAgreed({
    ...run,
    // A search tries hundreds of crash states.
    plan: crashAimOf(run) ? { stableForMs: 0, ...run.plan } : run.plan,
    mayBeEventual: !run.system.hasNoBacklog && checkers.includes('convergence') && !checkers.includes('linearizable'),
    // The trigger of the known bug may be among the skipped faults.
    ...(healed.facts.skipped?.length && { excusedSplits: 0 }),
    keys,
    accounts: workload?.accounts ?? null,
    firstProcess: nextProcess,
    graceMs: healed.graceMs,
    recordCopies: () => recordCopies(run),
    // A damaged node that still runs is waited for until the deadline, because it may yet return wrong data.
    excusedNodes: async isOverdue => (isOverdue ? damaged : await stoppedByDamage(run)),
  });
}

async function recordCopies({ plan, open, recorder, clock, signal }: StartedRun): Promise<Copies['copies']> {
  const copies = new Map<NodeName, ReplicaState>();
  for (const node of plan.nodes) {
    const state = await replicaOf(node, { open, clock, signal, deadlineMs: deadlines.askMs });
    if (state === null) continue;
    recorder.replica(node, state);
    copies.set(node, state);
  }
  return copies;
}

/** Messages are reported per operation, so they are counted before the liveness probe adds its own. */
function trafficOf({ open }: StartedRun): PhaseResult['facts'] {
  const traffic = open.traffic?.();
  return traffic ? { traffic } : {};
}
