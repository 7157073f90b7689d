/**
 * Probes a workload that was guessed to apply. The journal gets the run, and decides what it shows.
 */
import { present } from '../base/assert.ts';
import type { Execution } from '../journal/execution.ts';
import { supportInWords, supportOf } from '../journal/probe.ts';
import { entriesOfType, type Journal } from '../journal/schema.ts';
import type { PlannedRun } from '../run/plan.ts';
import type { CaseOutcome } from '../orchestrator/case.ts';
import type { Pool } from '../orchestrator/pool/pool.ts';

export interface ProbeOptions {
  /** Of the audited system. */
  readonly name: string;
  readonly journal: Journal;
  readonly pool: Pick<Pool, 'run'>;
  readonly signal: AbortSignal;
  /** Called for a probe that showed something wrong. */
  readonly onDoubt: (outcome: CaseOutcome) => void;
}

/** Long enough for an election, or for a store to warm up. */
const longProbeMs = 5_000;

/** Says why the workload cannot run, if so. Null if the audit ended first. A probe that the journal already has is not repeated. */
export async function probe(
  planned: PlannedRun,
  options: ProbeOptions,
): Promise<{ readonly unavailable: string | null } | null> {
  const first = lastProbe(planned, options) ?? (await runProbe(planned, { ...options, isLongProbe: false }));
  const isRepeated = first !== undefined && !first.isLongProbe && mayHaveBeenSlow(first);
  const longer = { ...planned, plan: { ...planned.plan, timeLimitMs: longProbeMs } };
  const last = isRepeated ? await runProbe(longer, { ...options, isLongProbe: true }) : first;
  return last ? { unavailable: whyUnavailable(last) } : null;
}

function lastProbe({ plan }: PlannedRun, { journal, name }: ProbeOptions): Execution | undefined {
  return entriesOfType(journal, 'run').findLast(
    ({ role, end, result }) =>
      role === 'probe' && end !== 'interrupted' && result.name === name && result.workload === plan.workload,
  );
}

async function runProbe(
  planned: PlannedRun,
  options: ProbeOptions & { readonly isLongProbe: boolean },
): Promise<Execution | undefined> {
  const { name, pool, signal, isLongProbe } = options;
  const purpose = { role: 'probe', isLongProbe } as const;
  const each = { name, planned, expect: null, sameHistoryAs: null, purpose, noRetryAfter: signal };
  const outcome = await pool.run(each, signal);
  if (!outcome || outcome.end === 'interrupted') return undefined;
  const execution = present(lastProbe(planned, options));
  if (supportOf(execution) === 'doubted') options.onDoubt(outcome);
  return execution;
}

/** The store asked for a later try, or served only the final reads. */
function mayHaveBeenSlow(execution: Execution): boolean {
  const { writes, succeeded = 0, served = 0 } = execution;
  const support = supportOf(execution);
  return support === 'unavailable' || (support === 'unanswered' && writes === 0 && served > succeeded);
}

/** A workload that was only temporarily unavailable stays in the search, where it may yet work. */
function whyUnavailable(execution: Execution): string | null {
  const support = supportOf(execution);
  if (execution.failsSelfTest) return `it fails the self-test (${supportInWords(execution)})`;
  if (support === 'unsupported') return supportInWords(execution);
  return support === 'unanswered' ? `it never worked: ${supportInWords(execution)}` : null;
}
