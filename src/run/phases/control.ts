/**
 * Control: the liveness probe and the final reads are tried before the first fault. What cannot pass on a fresh, healthy store
 * shows a mistake in the setup, and must not be blamed on the store later.
 *
 * The control never excuses a response. Its operations are in the history, and a run that it ends is still checked.
 */
import type { OrdealError } from '../../base/errors.ts';
import type { ProcessId } from '../../base/names.ts';
import type { Invocation } from '../../history/event.ts';
import type { Cluster } from '../../runtime/cluster.ts';
import { askedOperations, carryOutBy } from '../carried-out.ts';
import { type ProbeTrial, tryProbe } from '../control/try-probe.ts';
import { tryFinalReads } from '../control/try-final-reads.ts';
import type { ControlStage } from '../control/stage.ts';
import { Asker } from '../self-test/asker.ts';
import { takesClients } from '../spares.ts';
import type { CheckedClient } from './check-client.ts';
import type { StartedRun } from './phase.ts';

export interface Control {
  /** Whether the store has accepted a write of this workload. It must then accept one after the faults too. */
  readonly hasWritten: boolean;
  /** Those of this run, which must survive it. */
  readonly writes: readonly Invocation[];
  readonly nextProcess: ProcessId;
}

interface Passed {
  /** The names of the workloads whose probe has passed. */
  readonly probes: Set<string>;
  finalReads: boolean;
}

/** A cluster that serves many runs is fresh only once. If it fails the same requests later, that is a finding. */
const passedOn = new WeakMap<Cluster, Passed>();

export async function runControl(run: StartedRun, { nextProcess }: CheckedClient): Promise<Control> {
  const { plan, system, workload, open, signal } = run;
  const { probe } = workload;
  // The operations of other workloads may fail by design, and their checkers may expect only those of the generator.
  const canTry = probe !== undefined && (probe.isIsolated === true || workload.mustSucceed === true);
  if (system.clientIsKnown === true || run.tests || signal.aborted || !canTry)
    return { hasWritten: false, writes: [], nextProcess };

  const passed = passedOn.get(open.cluster) ?? { probes: new Set(), finalReads: false };
  passedOn.set(open.cluster, passed);
  const { selfTest } = askedOperations(workload, system);
  const sharedTest = selfTest?.isRecorded ? selfTest : null;
  await using asker = askerFor(run, probe.isIsolated === true || sharedTest !== null);
  asker.nextProcess = nextProcess;
  const nodes = plan.nodes.filter(node => takesClients(run, node));
  const stage: ControlStage = { ...run, clock: asker.patienceClock, asker, nodes };
  const end = (error: OrdealError): void => {
    if (!signal.aborted) run.misconfiguration.end(error);
  };

  let tried: ProbeTrial = { hasPassed: passed.probes.has(workload.name), writes: [], error: null };
  if (probe.isIsolated && plan.liveness !== 'waived' && !tried.hasPassed) tried = await tryProbe(stage, probe);
  if (tried.hasPassed) passed.probes.add(workload.name);
  if (tried.error) end(tried.error);

  let hasWritten = tried.hasPassed;
  if (!passed.finalReads && !signal.aborted) {
    const reads = await tryFinalReads(stage, { writes: tried.writes, selfTest: sharedTest });
    passed.finalReads = reads.hasPassed;
    hasWritten ||= reads.hasData;
    if (reads.error) end(reads.error);
  }
  return { hasWritten, writes: tried.writes, nextProcess: asker.nextProcess };
}

/** Values are not padded yet: a store may reject large ones. */
function askerFor(run: StartedRun, isRecorded: boolean): Asker {
  const { plan, system, workload, open, recorder, clock, signal } = run;
  const clients = { connect: open.connect.bind(open) };
  const { carryOut } = askedOperations(workload, system);
  if (carryOut) carryOutBy(carryOut, clients);
  return new Asker({
    connect: clients.connect,
    clientIsProgram: open.clientIsProgram,
    recorder: isRecorded ? recorder : null,
    operationTimeoutMs: plan.operationTimeoutMs,
    clock,
    signal,
  });
}
