/**
 * Replays the failing plans of the baseline before the search. A plan names the system as it was then, so only its load and its
 * faults are taken, and applied to the system under audit.
 */
import type { Guarantee } from '../base/claims.ts';
import { OrdealError } from '../base/errors.ts';
import { orElse } from '../base/or-else.ts';
import { signalAfter, systemClock } from '../base/time.ts';
import { loadPlan } from '../config/plan/load-plan.ts';
import { planSchema } from '../config/plan/schema.ts';
import { decideJob } from '../journal/decision.ts';
import { factsOf } from '../journal/journal.ts';
import { mostReplays } from '../journal/obligations/obligations.ts';
import type { EarlierFinding, ReplaySetup } from '../journal/audit-schema.ts';
import type { Journal } from '../journal/schema.ts';
import type { PlannedRun } from '../run/plan.ts';
import { fieldsWith } from '../run/plan-fields.ts';
import { mayCheckLess, onTodaysStore } from '../run/replay-plan.ts';
import type { EpisodesOptions } from '../orchestrator/episodes/episodes.ts';
import { everyOutcome } from '../orchestrator/mix/outcomes.ts';
import type { PooledCase } from '../orchestrator/pool/pooled-case.ts';
import { planFor, type Subject } from './subject.ts';
import type { Survey } from './survey/survey.ts';
import { tuned, tuningIn, withoutTuningInName } from './tuning.ts';

interface ReplayOptions extends Omit<EpisodesOptions, 'onGivenUp'> {
  readonly journal: Journal;
  readonly leftMs: () => number;
  /** See `PooledCase`. */
  readonly discard: AbortSignal;
}

const budgetShare = 1 / 3;

/** Each plan has one run before any has a second. */
export async function replayBaseline(subject: Subject, survey: Survey, options: ReplayOptions): Promise<void> {
  const { journal, pool, onOutcome } = options;
  using time = signalAfter(systemClock(), budgetShare * options.leftMs());
  const unwanted = AbortSignal.any([options.timeIsUp, time.signal]);
  const replay = async (finding: EarlierFinding): Promise<void> => {
    const planned = await planReplay(subject, finding);
    if (!planned || !isWithin(survey, planned)) return;
    const purpose = { role: 'replay', replayOf: finding.run } as const;
    const each: PooledCase = {
      name: subject.name,
      planned,
      expect: null,
      sameHistoryAs: null,
      purpose,
      noRetryAfter: unwanted,
      discard: options.discard,
    };
    const outcome = await pool.run(each, unwanted);
    for (const own of outcome ? everyOutcome(outcome) : []) onOutcome(own, each);
  };
  const findings = factsOf(journal).audits.find(({ name }) => name === subject.name)?.baseline?.findings ?? [];
  for (let round = 0; round < mostReplays && !unwanted.aborted; round++) {
    const open = decideJob([journal]).obligations.filter(
      ({ kind, name, state }) => kind === 'baseline' && name === subject.name && state === 'open',
    );
    // One replay without a result is allowed for.
    const due = open.filter(({ passed = 0 }) => passed === round || passed === round - 1);
    await Promise.all(due.flatMap(each => findings.find(({ run }) => run === each.subject) ?? []).map(replay));
  }
}

function isWithin({ workloads, faults }: Survey, { plan }: PlannedRun): boolean {
  return (
    workloads.some(({ name, unavailable }) => name === plan.workload && unavailable === null) &&
    plan.schedule.every(fault => faults.some(({ kind, unavailable }) => kind === fault.kind && unavailable === null))
  );
}

/** Null if the plan cannot be read. */
export function setupIn(planFile: string, subject: Subject): ReplaySetup | null {
  const plan = orElse(() => loadPlan({ plan: planFile }), null);
  if (!plan) return null;
  return { nodes: plan.nodes.length, tuning: tuningIn(plan, subject), plan: fieldsWith(plan, 'saved', 'promise') };
}

/** Null if the system no longer accepts it, or if less of `guarantee` is checked today, so that a clean run would prove nothing. */
export async function planReplay(
  subject: Subject,
  { workload, setup, guarantee }: Pick<EarlierFinding, 'workload' | 'setup'> & { readonly guarantee?: Guarantee },
): Promise<PlannedRun | null> {
  if (!setup) return null;
  const { nodes, tuning } = setup;
  try {
    const over = { ...tuned(subject, tuning), ...(nodes !== subject.base.plan.nodes.length && { nodes }) };
    const { plan: today } = await planFor(subject, workload, over);
    // Up to format 4, a setup had only some fields of its plan, and never the workload.
    const missing = 'workload' in setup.plan ? fieldsWith(today, 'store') : today;
    const saved = planSchema.safeParse({ ...missing, ...setup.plan }).data;
    if (!saved || (guarantee && mayCheckLess({ saved, today }, guarantee))) return null;
    const planned = await onTodaysStore(saved, name => planFor(subject, name, over));
    return { ...planned, plan: { ...planned.plan, system: withoutTuningInName(today.system, tuning) } };
  } catch (error) {
    if (error instanceof OrdealError) return null;
    throw error;
  }
}
