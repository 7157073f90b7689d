/**
 * Probes a workload that was guessed to apply. The journal gets the run, and decides what it shows.
 */
import type { Execution } from '../outcome/journal/execution.ts';
import { supportOf } from '../outcome/journal/probe.ts';
import { entriesOfType, type Journal } from '../report/journal/schema.ts';
import type { PlannedRun } from '../run/plan.ts';
import type { CaseOutcome } from '../session/cases.ts';
import type { Pool } from '../session/pool/pool.ts';

export interface ProbeOptions {
  /** Of the audited system. */
  readonly name: string;
  readonly journal: Journal;
  readonly pool: Pick<Pool, 'run'>;
  readonly signal: AbortSignal;
  /** Called for a probe that showed something wrong. */
  readonly onDoubt: (outcome: CaseOutcome) => void;
}

/** Long enough for an election. */
const secondProbeMs = 5_000;

/** Returns why the workload cannot run, or null. A probe that the journal already has is not repeated. */
export async function probe(planned: PlannedRun, options: ProbeOptions): Promise<string | null> {
  const { name, journal, pool, signal } = options;
  const last = (): Execution | undefined =>
    entriesOfType(journal, 'run').findLast(
      ({ role, end, result }) =>
        role === 'probe' && end !== 'interrupted' && result.name === name && result.workload === planned.plan.workload,
    );
  for (const timeLimitMs of last() ? [] : [planned.plan.timeLimitMs, secondProbeMs]) {
    const each = {
      name,
      planned: { ...planned, plan: { ...planned.plan, timeLimitMs } },
      expect: null,
      sameHistoryAs: null,
    };
    const outcome = await pool.run({ ...each, purpose: { role: 'probe' }, noRetryAfter: signal }, signal);
    const execution = last();
    if (!outcome || !execution) break;
    if (supportOf(execution) === 'doubted') options.onDoubt(outcome);
    if (supportOf(execution) !== 'unsupported' || !mayHaveBeenSlow(outcome)) break;
  }
  const execution = last();
  if (!execution) return 'the audit ended before it was probed';
  const [error] = execution.result.reasons[0]?.split('\n') ?? [];
  if (execution.failsSelfTest) return `it fails the self-test (${error})`;
  if (supportOf(execution) !== 'unsupported') return null;
  return execution.end === 'not-started'
    ? `not supported (${error})`
    : `not supported: no ${execution.unanswered.join(' or ')} succeeded`;
}

/** Only the final reads succeeded, so the store may not have been ready before. */
function mayHaveBeenSlow({ run }: CaseOutcome): boolean {
  const { writes, finalReads } = run?.judgement.coverage ?? {};
  return writes?.ok === 0 && (finalReads?.answered ?? 0) > 0;
}
