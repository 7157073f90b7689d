/** Load data: writes what precedes the workload, and records what earlier runs left on the cluster. */
import type { Key, ProcessId } from '../../base/names.ts';
import type { Invocation } from '../../history/event.ts';
import { workloads } from '../../workloads/catalogue.ts';
import { readFunctionsOf } from '../../workloads/writes.ts';
import { askedOperations, carryOutBy } from '../carried-out.ts';
import { type ColdData, writeColdData } from '../cold-data.ts';
import { groupKeys, groupNote } from '../grouped-keys.ts';
import { canDelete, usedGroups } from '../key-shape.ts';
import type { Clients } from '../mix/earlier-data.ts';
import { padValues } from '../padded-values.ts';
import { noteServedFunctions } from '../served-functions.ts';
import { shapeValues } from '../shaped-values.ts';
import type { Rehearsal } from './rehearsal.ts';
import type { PhaseResult, StartedRun } from './phase.ts';

export interface LoadedData extends PhaseResult {
  readonly cold: ColdData | null;
  /** Acknowledged in the rehearsal, or in earlier runs on this cluster. They must survive this run too. */
  readonly earlierWrites: readonly Invocation[];
  /** The keys of those earlier runs. */
  readonly earlierKeys: readonly Key[];
  readonly nextProcess: ProcessId;
}

export async function loadData(run: StartedRun, rehearsal: Rehearsal): Promise<LoadedData> {
  await run.tests?.first();
  const clients = clientsOf(run);
  wrapClients(run);
  const earlier = run.earlierData?.recall(run, rehearsal.nextProcess, clients);
  const cold = await writeColdData(run, rehearsal.nextProcess);

  const notes = usedGroups(run).map(groupNote);
  if (earlier) notes.push(earlier.note);
  if (run.plan.shape?.deletes && !canDelete(run))
    notes.push('no key was deleted, because the client declares no delete');
  if (cold) notes.push(...cold.notes);
  return {
    cold,
    earlierWrites: [...rehearsal.writes, ...(earlier?.writes ?? [])],
    earlierKeys: earlier?.writes.flatMap(({ key }) => key ?? []) ?? [],
    nextProcess: cold?.nextProcess ?? rehearsal.nextProcess,
    facts: cold ? { notes, dataKinds: cold.kinds } : { notes },
  };
}

function clientsOf(run: StartedRun): Clients {
  return {
    bare: run.open.connect.bind(run.open),
    wrap(connect) {
      const open = { ...run.open, connect };
      wrapClients({ ...run, open });
      return open.connect;
    },
  };
}

/** From here on, clients pad values and translate the workload's operations. The client check needed them as they are. */
function wrapClients(run: StartedRun): void {
  const { plan, workload, system, open, touched } = run;
  const { of, carryOut } = askedOperations(workload, system);
  const spoken = (carryOut && workloads.find(({ name }) => name === of)) ?? workload;
  run.workMeter?.watch(open, [...readFunctionsOf(spoken, []), 'scan']);
  if (!system.clientIsKnown) noteServedFunctions(open, touched.functions);
  if (plan.valueBytes !== undefined) padValues(open, plan.valueBytes, plan);
  if (carryOut) carryOutBy(carryOut, open);
  if (plan.shape) shapeValues(run, plan.shape);
  groupKeys(open, usedGroups(run));
}
