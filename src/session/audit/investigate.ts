/**
 * Repeats and shrinks the plan of a finding within a part of the audit's budget.
 */
import { present } from '../../base/assert.ts';
import { orElse } from '../../base/or-else.ts';
import { wallTime } from '../../base/time.ts';
import { loadPlan } from '../../config/plan/load-plan.ts';
import type { AuditFinding } from '../../report/audit/schema.ts';
import type { KnownFailure, Plan, PlannedRun } from '../../run/plan.ts';
import { runDirectory, writeJson } from '../../run/run-directory.ts';
import { storedPlan } from '../../run/saved-password.ts';
import type { CaseOutcome } from '../cases.ts';
import { type MinimiseOptions, minimisePlan } from '../minimise/minimise-plan.ts';
import { suspectsOf } from './tally.ts';

export interface Lead {
  readonly planned: PlannedRun;
  readonly outcome: CaseOutcome;
  /** The new findings of the episode. The first one is shrunk. */
  readonly findings: readonly AuditFinding[];
  /** That of the first finding. */
  readonly signature: string;
}

export type ShrunkPlan = Plan & { readonly failure: KnownFailure };

/** Saves the result beside the plan of the episode. Null if there was no time for a repetition. */
export async function investigate(
  { planned, outcome, findings, signature }: Lead,
  options: Pick<MinimiseOptions, 'pool' | 'budget' | 'budgetMs' | 'signal'>,
): Promise<ShrunkPlan | null> {
  const { title } = present(findings[0]);
  // The saved schedule also has the points that faults chose while they ran.
  const saved = orElse(() => loadPlan({ plan: runDirectory(present(outcome.directory)).plan }).schedule, []);
  const schedule = planned.plan.schedule.map((fault, at) => ({
    ...fault,
    parameters: { ...saved[at]?.parameters, ...fault.parameters },
  }));
  const replayed = { ...planned, plan: { ...planned.plan, schedule } };
  const quiet = { onTry: () => undefined, onStep: () => undefined };
  const { plan, after, example } = await minimisePlan(replayed, {
    ...options,
    ...quiet,
    signature,
    runs: 3,
    suspects: suspectsOf(outcome, signature),
  });
  if (after.runs === 0) return null;
  const { episode: _, ...smallest } = plan;
  // If it never failed again, the episode itself is the one failure.
  const rate =
    example && after.failed > 0 ? { failed: after.failed, runs: after.runs } : { failed: 1, runs: after.runs + 1 };
  const shrunk = {
    ...smallest,
    failure: { signature, title, ...rate, clean: 0, foundOn: wallTime().slice(0, 'yyyy-mm-dd'.length) },
  };
  writeJson(runDirectory(present(outcome.directory)).minimalPlan, storedPlan(shrunk));
  return shrunk;
}
