/**
 * Fits crash states into an audit. They interrupt the episodes after a quarter of the budget: common bugs are found before that, and
 * the time that they do not need goes back to the episodes.
 */
import { sum } from '../../base/sum.ts';
import { isCrashState } from '../../journal/execution.ts';
import { entriesOfType, type Journal } from '../../journal/schema.ts';
import { mustRunAlone } from '../../orchestrator/pool/cluster-kind.ts';
import type { Audit, AuditOptions } from '../audit.ts';
import { replayBaseline } from '../replay.ts';
import { type StageOptions, tryCrashStates } from './crash-states.ts';
import type { CrashShare } from './share.ts';

export interface CrashAuditOptions extends AuditOptions {
  readonly pool: StageOptions['pool'];
  /** Called when the audit turns to crash states, and when it has finished them. */
  readonly onCrashStates: (areTried: boolean) => void;
}

const partBefore = 1 / 4;

export async function auditWithCrashStates(audit: Audit, options: CrashAuditOptions): Promise<void> {
  const share = audit.share.crashStates;
  if (!share) return await audit.run(options);
  if (!share.isAlone) return await interrupt(audit, share, options);
  await replayBaseline(audit.subject, audit.survey, { ...options, discard: options.noNewRuns });
  await runStage(audit, share, options);
}

async function interrupt(audit: Audit, share: CrashShare, options: CrashAuditOptions): Promise<void> {
  const { journal, pool, leftMs } = options;
  let stage: Promise<void> | undefined;
  const isDue = (): boolean => journal.spentMs() >= partBefore * (journal.spentMs() + leftMs());
  const begin = (): void => {
    if (!stage && hasStarted(journal, audit.subject.name)) stage = runStage(audit, share, options);
  };
  const run: AuditOptions['pool']['run'] = async (each, noNewRuns) => {
    // Shrinking has a budget of its own, so it goes on if its clusters can run beside those of the states.
    const waits = each.purpose?.role !== 'shrink' || mustRunAlone(each.planned);
    if (each.purpose?.role === 'episode' && isDue()) begin();
    if (waits) await stage?.catch(() => undefined);
    return await pool.run(each, noNewRuns);
  };
  try {
    await audit.run({ ...options, pool: { run } });
    begin();
  } finally {
    await stage;
  }
}

function hasStarted(journal: Journal, name: string): boolean {
  return entriesOfType(journal, 'run').some(({ result, end }) => result.name === name && end === 'complete');
}

async function runStage(audit: Audit, share: CrashShare, options: CrashAuditOptions): Promise<void> {
  const { subject, survey } = audit;
  const budgetMs = share.isAlone ? Infinity : share.budgetMs - usedMs(options.journal, subject.name);
  if (budgetMs <= 0 || options.noNewRuns.aborted) return;
  const usable = new Set(survey.workloads.filter(({ unavailable }) => unavailable === null).map(({ name }) => name));
  const workloads = survey.space.workloads.filter(({ name }) => usable.has(name));
  const { seed, shard } = audit.share;
  options.onCrashStates(true);
  try {
    await tryCrashStates(subject, { ...options, seed, shard, workloads, budgetMs, mostTries: share.mostTries });
  } finally {
    options.onCrashStates(false);
  }
}

/** Before the audit was resumed. The time between two results counts for the later one. */
function usedMs(journal: Journal, name: string): number {
  const runs = entriesOfType(journal, 'run').filter(({ result }) => result.name === name);
  const isOwn = (run: (typeof runs)[number]): boolean => run.role !== 'replay' && isCrashState(run);
  return sum(runs.map((run, at) => (isOwn(run) ? run.spentMs - (runs[at - 1]?.spentMs ?? 0) : 0)));
}
