/** The steps of a run, as 0.1.0 exported them one by one. `planRun` and `runAndJudge` supersede them. */
import { makePlan as makeCurrentPlan } from '../config/plan/plan.ts';
import type { RunRequest } from '../config/request.ts';
import { whySkipped } from '../history/skipped-fault.ts';
import {
  type InterpreterOptions,
  type InterpreterResult,
  interpret as interpretCurrent,
} from '../run/interpreter/interpreter.ts';
import type { Plan } from '../run/plan.ts';
import type { RunFacts as CurrentFacts } from '../run/facts.ts';
import type { RunOptions as CurrentOptions } from '../run/run-options.ts';
import { run as runCurrent } from '../run/run.ts';
import { type RunDirectory, runDirectory } from '../run/run-directory.ts';
import * as catalogue from '../workloads/catalogue.ts';
import { boundCopy } from '../base/bound-copy.ts';
import { updateAt, upgradeClient } from '../config/plan/upgrade-plan.ts';
import type { LegacyWorkload } from '../generator/upgrade-workload.ts';
import { withBit } from '../history/upgrade/fault-records.ts';

export type OldDirectory = Pick<
  RunDirectory,
  | 'path'
  | 'plan'
  | 'history'
  | 'verdict'
  | 'host'
  | 'ledger'
  | 'logs'
  | 'environment'
  | 'messages'
  | 'report'
  | 'summary'
>;

/** @deprecated Use `SessionOptions`. */
export interface RunOptions
  extends Pick<
    CurrentOptions,
    'plan' | 'system' | 'clock' | 'signal' | 'enough' | 'onEvent' | 'onLines' | 'onProgress'
  > {
  readonly directory: OldDirectory;
}

/** @deprecated Use `FinishedRun['facts']`. */
export interface RunFacts extends Omit<CurrentFacts, 'skipped'> {
  readonly skipped: readonly string[];
}

/** @deprecated Name a built-in workload in `planRun`. */
export const workloads: readonly LegacyWorkload[] = catalogue.workloads.map(workload => ({
  ...workload,
  model: workload.model?.name ?? null,
}));

/** @deprecated Name a built-in workload in `planRun`. */
export function workloadByName(name: string): LegacyWorkload {
  const found = catalogue.workloadByName(name);
  return workloads.find(workload => workload.name === found.name) ?? { ...found, model: found.model?.name ?? null };
}

/** @deprecated Use `planRun`. */
export function makePlan(request: RunRequest): Plan {
  return makeCurrentPlan(
    updateAt(request, ['described', 'choice', 'described', 'client'], upgradeClient) as RunRequest,
  );
}

/** @deprecated Use `runAndJudge`. */
export async function run({ system, directory, onEvent, ...options }: RunOptions): Promise<RunFacts> {
  const facts = await runCurrent({
    ...options,
    // 0.1.0 had no self-test, which would reject a broken store before its history is recorded.
    system: { clientIsKnown: true, ...boundCopy(system) },
    directory: wholeDirectory(directory),
    workload: catalogue.workloadByName(options.plan.workload),
    faults: [],
    onEvent: event => onEvent?.(event.type === 'fault' ? withBit(event) : event),
  });
  return oldFacts(facts);
}

/** Runs a generator against clients, and records their operations. */
export async function interpret(
  options: InterpreterOptions,
): Promise<InterpreterResult & { readonly aborted: boolean }> {
  return { ...(await interpretCurrent(options)), aborted: options.signal?.aborted === true };
}

export function wholeDirectory(directory: OldDirectory): RunDirectory {
  return { ...runDirectory(directory.path), ...directory };
}

export function oldFacts(facts: CurrentFacts): RunFacts {
  return { ...facts, skipped: facts.skipped.map(whySkipped) };
}
