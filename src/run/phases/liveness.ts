/**
 * Liveness: the store must still accept a write and show it. This follows the final reads, because a new write could repair a
 * divergence before they see it.
 */
import type { NodeName } from '../../base/names.ts';
import { messageOf } from '../../client/client.ts';
import type { LivenessRecord, QuorumRecord } from '../../history/liveness.ts';
import { readFunctionsOf } from '../../workloads/writes.ts';
import { passedOn } from '../control/passed.ts';
import { type FailedProbe, hasPassed, whyUnfounded } from '../control/unfounded.ts';
import { drainBacklog, prepareProbe } from '../liveness/prepare-probe.ts';
import { type ProbedStore, probeStore } from '../liveness/probe-store.ts';
import { Promptness } from '../liveness/promptness.ts';
import { proveQuorum, quorumGroups } from '../liveness/quorum.ts';
import { Asker, type Attempt } from '../self-test/asker.ts';
import type { Control } from './control.ts';
import type { FinalReads } from './final-reads.ts';
import type { Healed } from './heal.ts';
import type { PhaseResult, StartedRun } from './phase.ts';
import type { WorkloadResult } from './workload.ts';

interface Inputs {
  readonly control: Control;
  readonly workload: WorkloadResult | null;
  readonly healed: Healed;
  readonly reads: FinalReads;
}

interface Probed {
  readonly record: LivenessRecord;
  readonly isStuck: boolean;
  /** Null unless this run can make the quorum proof. */
  readonly prover: Prover | null;
}

interface Prover {
  readonly hasData: boolean;
  prove(): Promise<QuorumRecord>;
}

type Proof = { readonly prover: Prover } & ({ readonly quorum: QuorumRecord } | { readonly error: string });

/**
 * Probes the store, and waits for the other runs of the mix. One of them then makes the quorum proof. A probe that was interrupted
 * leaves no record.
 */
export async function checkLiveness(run: StartedRun, inputs: Inputs): Promise<PhaseResult> {
  const { plan, open, recorder, activity, clock, signal } = run;
  const lastAttempts = new Map<NodeName, Attempt>();
  await using asker = new Asker({
    connect: open.connect.bind(open),
    clientIsProgram: open.clientIsProgram,
    recorder: null,
    clock,
    signal,
    operationTimeoutMs: plan.operationTimeoutMs,
    onAttempt(attempt) {
      activity.evidence.take(attempt);
      lastAttempts.set(attempt.node, attempt);
    },
  });
  const probed = await probe(run, inputs, asker);
  if (probed) await requireControl(run, { record: probed.record, lastAttempts: [...lastAttempts.values()], asker });
  const wasInterrupted = signal.aborted;
  // Checking a history blocks the thread, and pausing nodes would disturb the final reads of other workloads.
  const proof = await run.mix.together(probed?.prover ?? null, proveOnce);
  if (probed === null) return { facts: {} };
  const facts = probed.isStuck ? { stuck: true } : {};
  if (wasInterrupted) return { facts };

  const { record } = probed;
  if (proof?.prover === probed.prover) {
    if (!signal.aborted) recorder.liveness('quorum' in proof ? { ...record, quorum: proof.quorum } : record);
    return { facts: { errors: 'error' in proof ? [proof.error] : [] } };
  }
  if (proof === undefined && plan.quorum === 'required') {
    const skipped = 'that takes replicas that agree, and a workload whose writes every node shows';
    recorder.liveness({ ...record, quorum: { basis: 'required', turns: [], skipped } });
  } else {
    recorder.liveness(record);
  }
  return { facts };
}

/** Null for a test template, and after the abort. */
async function probe(run: StartedRun, inputs: Inputs, asker: Asker): Promise<Probed | null> {
  const { control, workload, healed, reads } = inputs;
  if (workload === null || run.signal.aborted) return null;
  const { plan, recorder, clock } = run;
  const { isHealed, graceMs } = healed;
  const { agreed } = reads;
  const readFunctions = readFunctionsOf(run.workload, workload.keys);
  const context = { ...run, generator: workload.generator, readFunctions, agreed, graceMs, asker, control };
  let promptness: Promptness | undefined;
  const probed = await probeStore({
    mode: plan.liveness,
    isHealed,
    readFunctions,
    recorder,
    async prepare() {
      await drainBacklog(context);
      promptness = new Promptness(clock, plan.convergenceDeadlineMs);
      return prepareProbe(context, promptness);
    },
  });
  return {
    record: probed.record,
    isStuck: promptness?.isStuck ?? false,
    prover: agreed ? proverOf(run, probed) : null,
  };
}

/** Ends the run if the probe has failed, and could not have passed without faults either. */
async function requireControl(run: StartedRun, probed: FailedProbe): Promise<void> {
  if (probed.record.status !== 'probed' || run.signal.aborted) return;
  if (hasPassed(probed.record)) {
    passedOn(run).probe = true;
    return;
  }
  const error = await whyUnfounded(run, probed);
  if (error) run.misconfiguration.end(error);
}

/** Only a store that works with all its nodes is tried with fewer. */
function proverOf(run: StartedRun, { record, probing }: ProbedStore): Prover | null {
  const { plan, workload, open, activity, signal } = run;
  const { leaders } = activity;
  if (probing === null || record.visibility !== 'every-node' || signal.aborted) return null;
  // A run that is out of time would be stopped during the proof, and lose its result.
  const hasTime = run.wrapUp?.aborted !== true;
  const isWanted =
    plan.quorum === 'required' ||
    (plan.quorum === 'auto' && hasTime && leaders.hasSeenFault && quorumGroups(open.cluster).length > 0);
  if (!isWanted || !hasPassed(record)) return null;
  const earlier = activity.earlier.checks(workload);
  return { hasData: earlier.length > 0, prove: () => proveQuorum({ ...run, probing, earlier, leaders }) };
}

/** Prefers a run that has earlier data to read back. Undefined if no run can make the proof. */
async function proveOnce(all: readonly (Prover | null)[]): Promise<Proof | undefined> {
  const provers = all.filter(each => each !== null);
  const prover = provers.find(each => each.hasData) ?? provers[0];
  if (prover === undefined) return undefined;
  try {
    return { prover, quorum: await prover.prove() };
  } catch (error) {
    return { prover, error: `the quorum proof could not be completed: ${messageOf(error)}` };
  }
}
