/**
 * One run: opens the history, starts the system, and goes through both acts (`acts.ts`).
 *
 * A run records and never judges. However it ends (in time, by an error, by Ctrl-C, because a node died), the same steps
 * follow: heal, stop the nodes, close the history. Nothing waits without a deadline.
 */
import { present } from '../base/assert.ts';
import { formatVersion } from '../base/format-version.ts';
import { Random } from '../base/random.ts';
import { hideIn } from '../base/secrets/secrets.ts';
import { wallTime } from '../base/time.ts';
import { Leadership } from '../checker/convergence/leadership.ts';
import { requireStates } from '../fault/awaited-state.ts';
import { capabilitiesFor, requireCapabilities } from '../fault/kinds/catalogue.ts';
import type { ReportedText } from '../history/own-tests/recorded-operations.ts';
import { Recorder } from '../history/record/recorder.ts';
import { withRole } from '../system/upgrade-system.ts';
import { bothActs } from './acts.ts';
import { askedOperations } from './carried-out.ts';
import { correctLevel } from './correct-level.ts';
import { countCrossings, withCrossings } from './crossings.ts';
import type { RunFacts } from './facts.ts';
import { Hits } from './hits.ts';
import { watchLeadership } from './leadership-watch.ts';
import { Activity } from './liveness/activity.ts';
import { MisconfigurationWatch } from './misconfiguration-watch.ts';
import { openSystem } from './open-system.ts';
import { describeSystem, type PlannedRun } from './plan.ts';
import { addRecorded } from './recorded-operations.ts';
import { writeJson } from './run-directory.ts';
import type { RunOptions } from './run-options.ts';
import { Touched } from './touched.ts';

/** Rejects with an `OrdealError` when the system does not start. What goes wrong later is in the facts. */
export async function run(options: RunOptions): Promise<RunFacts> {
  let result: Recorded | undefined;
  await record(options, given => (result = given)).catch((error: unknown) => {
    if (!result || !options.onStopError) throw error;
    options.onStopError(error);
  });
  const { facts, recorded } = present(result);
  if (facts.documentedLevels) correctLevel(options.directory.history, facts.documentedLevels);
  const { model, error } = addRecorded(options.directory.history, recorded);
  const errors = error === undefined ? facts.errors : [...facts.errors, error];
  return { ...facts, errors, ...(model === undefined ? {} : { model }) };
}

interface Recorded {
  readonly facts: RunFacts;
  readonly recorded: readonly ReportedText[];
}

/** Calls `onResult` before the system is stopped. */
async function record(options: RunOptions, onResult: (result: Recorded) => void): Promise<void> {
  const { plan, workload, directory, clock } = options;
  const random = Random.fromSeed(plan.seed);
  const hits = new Hits();
  const touched = new Touched();
  const activity = new Activity(workload.backlog?.());
  const misconfiguration = new MisconfigurationWatch();
  const leadership = new Leadership();
  const seeLeadership = watchLeadership(leadership);
  const operationsOf = options.system.workloads.includes(workload.name) ? undefined : workload.operationsOf;
  await using recorder = Recorder.create({
    path: directory.history,
    clock,
    onEvent(event) {
      hits.see(event);
      touched.see(event);
      activity.see(event);
      misconfiguration.see(event);
      seeLeadership(event);
      options.onEvent?.(event);
    },
    onLines: options.onLines,
    header: {
      ordeal: formatVersion,
      system: describeSystem(plan),
      workload: plan.workload,
      ...(operationsOf === undefined ? {} : { operationsOf }),
      model: workload.model?.name ?? null,
      answers: workload.answers,
      ...(plan.consistency === undefined ? {} : { consistency: plan.consistency }),
      seed: plan.seed,
      nodes: plan.nodes,
      startedAt: wallTime(),
    },
  });
  recorder.phase('start');
  await using open = withRole(await openSystem(options, random));
  if (open.environment) writeJson(directory.environment, { version: formatVersion, ...hideIn(open.environment) });
  void open.refusal?.then(error => misconfiguration.end(error));
  const crossed = countCrossings(open.cluster.maintenance);
  const facts = await bothActs({ ...options, recorder, open, random, activity, misconfiguration, leadership });
  const untouched = touched.untouched((await open.services?.()) ?? []);
  recorder.phase('stop');
  const { signal, enough } = options;
  onResult({
    facts: {
      ...hideIn(withCrossings(facts, crossed())),
      interrupted: signal.aborted,
      ...(open.documentedLevels && !plan.isConsistencyChosen && { documentedLevels: open.documentedLevels }),
      ...(untouched.length > 0 && { untouched }),
      reach: {
        workloads: options.system.workloads,
        capabilities: [...open.cluster.capabilities],
        tellsRoles: hits.hasLeader,
        hits: hits.all,
      },
      ...(enough?.aborted ? { endedEarly: (enough.reason as Error).message } : {}),
    },
    recorded: open.tests?.recorded() ?? [],
  });
  misconfiguration.signal.throwIfAborted();
}

/** For a dry run: throws what the start of the run would throw on any machine. */
export function requirePossible({ plan, system, workload, faults }: PlannedRun): void {
  const { of } = askedOperations(workload, system);
  requireStates(plan.schedule, state => system.states?.includes(state) ?? true);
  // Only Docker knows what containers that run already are made of.
  const available =
    plan.attach === undefined
      ? system.atBest?.({ ...plan, workload: of, needs: capabilitiesFor(plan.schedule, faults) })
      : undefined;
  if (available) requireCapabilities(plan.schedule, available, faults);
}
