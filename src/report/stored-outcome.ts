/**
 * Reads the outcome of a run directory, so that a report counts the run as its command did. Corrupt files do not throw.
 */
import { existsSync } from 'node:fs';
import { exitCode } from '../base/errors.ts';
import { decideOldRun } from '../outcome/old-runs.ts';
import type { Policy } from '../outcome/policy.ts';
import { type Decision, decideRun } from '../outcome/run.ts';
import { policySchema } from '../outcome/schemas.ts';
import { decideStored, type StoredRun } from '../outcome/stored-run.ts';
import type { RunDirectory } from '../run/run-directory.ts';
import { readJsonFile } from './many-runs/read-files.ts';
import { casesSchema, planSchema, type ReadPlan, type ReadVerdict, verdictSchema } from './run-report/stored.ts';

export interface StoredOutcome {
  readonly plan: ReadPlan | null;
  readonly stored: ReadVerdict | null;
  readonly policy: Policy | null;
  readonly decision: Decision | null;
  readonly run: StoredRun;
}

export function readOutcome(directory: RunDirectory): StoredOutcome {
  const { value: plan, problem: badPlan } = readJsonFile(directory.plan, planSchema);
  const { value: stored, problem: badVerdict } = readJsonFile(directory.verdict, verdictSchema);
  const policy = stored?.record && readJsonFile(directory.policy, policySchema);
  const cases = existsSync(directory.cases) ? readJsonFile(directory.cases, casesSchema) : null;
  const decision = stored?.record
    ? decideRun(stored.record, policy?.value ?? undefined)
    : stored && decideOldRun(stored, plan ?? { workload: '' });
  const reason = badPlan ?? badVerdict ?? policy?.problem ?? cases?.problem;
  const exit = existsSync(directory.plan) && existsSync(directory.verdict) ? exitCode.usage : exitCode.software;
  return {
    plan,
    stored,
    policy: policy?.value ?? null,
    decision,
    run: decideStored(decision, cases?.value ?? [], reason ? { reason, exit } : null),
  };
}
