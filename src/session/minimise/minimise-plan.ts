/**
 * Makes a plan smaller, step by step, as long as it shows the same finding as often as before.
 *
 * A run fails by chance, so each step is judged by repetitions. They end as soon as too many have passed.
 *
 * How it can mislead: among many steps, some get through by luck. So the rate of the result is counted anew, and if it has fallen,
 * a few plans are tried that are a little larger.
 */
import { canonicalJson } from '../../base/canonical-json.ts';
import { signaturesOf } from '../../diagnosis/signature.ts';
import { shows } from '../../outcome/run.ts';
import type { Plan, PlannedRun } from '../../run/plan.ts';
import type { CaseOutcome } from '../cases.ts';
import type { Pool } from '../pool/pool.ts';
import { type Counts, repeat } from '../pool/repeat.ts';
import { fewerFaults, largerAgain, reductions, type PlanStep, surerPlans } from './smaller-plans.ts';

export interface MinimiseOptions {
  readonly pool: Pool;
  readonly signature: string;
  /** The faults that the diagnosis of the first failure names. */
  readonly suspects: readonly number[];
  /** Repetitions for each step. */
  readonly runs: number;
  /** When it is aborted, no more steps are tried. */
  readonly budget: AbortSignal;
  /** When it is aborted, not even the result is counted. */
  readonly signal: AbortSignal;
  readonly onTry: (words: string) => void;
  readonly onStep: (words: string, counts: Counts, isTaken: boolean) => void;
}

export interface MinimalPlan {
  readonly plan: Plan;
  /** Null when a smaller plan failed every time, so that the first one was not repeated. */
  readonly before: Counts | null;
  readonly after: Counts;
  /** A run of `plan` that shows the finding; null when the plan is that of the first failure and has not failed again. */
  readonly example: CaseOutcome | null;
  /** Whether the budget ended the steps. */
  readonly isCutShort: boolean;
}

interface Tried {
  readonly plan: Plan;
  readonly counts: Counts;
  readonly example: CaseOutcome | null;
}

/** So many steps are tried before the plan itself is repeated. */
const boldSteps = 6;

/** Rejects with the error of the plan if that cannot be run at all. */
export async function minimisePlan(planned: PlannedRun, options: MinimiseOptions): Promise<MinimalPlan> {
  const { runs, budget, signal, signature, onStep } = options;
  const count = ({ plan, words }: PlanStep, limits: Limits) =>
    countFailures({ ...planned, plan }, words, { ...options, ...limits });
  let best: Tried = { plan: planned.plan, counts: { failed: 0, passed: 0, runs: 0 }, example: null };
  /** By the text of a plan, the fewest failures that it did not reach. */
  const missed = new Map<string, number>();
  /** Whether one of the steps was taken. */
  const takeOne = async (steps: readonly PlanStep[], needed: number): Promise<boolean> => {
    for (const step of steps) {
      const text = canonicalJson(step.plan);
      if (budget.aborted || needed > runs || needed >= (missed.get(text) ?? Infinity)) continue;
      const next = await count(step, { needed, runs, timeIsUp: budget });
      const isTaken = next.counts.failed >= needed;
      // The end of the budget says nothing against a step.
      if (isTaken || !budget.aborted) onStep(step.words, next.counts, isTaken);
      if (isTaken) best = next;
      if (isTaken) return true;
      missed.set(text, needed);
    }
    return false;
  };
  const now = (): PlannedRun => ({ ...planned, plan: best.plan });
  const suspects = (): readonly number[] => suspectsIn(best.example, signature) ?? options.suspects;

  // Repeating a long plan costs most. Nobody needs its rate if a much smaller one fails every time.
  const isCertain = await takeOne(fewerFaults(planned, options.suspects).slice(0, boldSteps), runs);
  if (!isCertain) {
    best = await count({ words: 'the original plan', plan: planned.plan }, { needed: 0, runs, timeIsUp: signal });
    onStep('the original plan', best.counts, true);
  }
  const first = best;
  // A rate that has risen may fall a little, but never below the first one.
  const needed = (): number => Math.max(1, first.counts.failed, best.counts.failed - 1);
  for (let previous: Tried | null = null; previous !== best; ) {
    previous = best;
    for (const reduce of reductions) while (await takeOne(reduce(now(), suspects()), needed()));
    while (await takeOne(surerPlans(now()), best.counts.failed + 2));
  }
  const isCutShort = budget.aborted && !signal.aborted;
  const before = isCertain ? null : first.counts;
  if (best.plan === planned.plan || signal.aborted) return { ...best, before, after: best.counts, isCutShort };
  const last = { runs: 2 * runs, timeIsUp: signal };
  let result = await count({ words: 'the result', plan: best.plan }, { ...last, needed: 0 });
  const asOften = Math.ceil((last.runs * first.counts.failed) / first.counts.runs);
  if (result.counts.failed < asOften) onStep('the smallest plan, measured again', result.counts, false);
  for (const step of largerAgain(best.plan, planned.plan)) {
    if (result.counts.failed >= asOften || signal.aborted) break;
    const next = await count(step, { ...last, needed: result.counts.failed + 1 });
    const isTaken = next.counts.failed > result.counts.failed;
    onStep(step.words, next.counts, isTaken);
    if (isTaken) result = next;
  }
  const after = result.counts.runs > 0 ? result.counts : best.counts;
  return { plan: result.plan, before, after, example: result.example ?? best.example, isCutShort };
}

interface Limits {
  /** The repetitions end when so many failures cannot be reached any more. */
  readonly needed: number;
  readonly runs: number;
  readonly timeIsUp: AbortSignal;
}

async function countFailures(planned: PlannedRun, words: string, options: MinimiseOptions & Limits): Promise<Tried> {
  const { signature, needed, runs } = options;
  options.onTry(words);
  const outcomes: CaseOutcome[] = [];
  const counts = await repeat(
    { name: planned.plan.system.name, planned, expect: null, sameHistoryAs: null },
    {
      ...options,
      atMost: runs,
      isEnough: ({ failed, runs: ended }, { end }) => end === 'not-started' || failed + runs - ended < needed,
      onOutcome: outcome => outcomes.push(outcome),
    },
  );
  const error = outcomes[0]?.error;
  // A step may make a plan that the store cannot run, such as one with a single node.
  if (needed === 0 && error && outcomes.every(({ end }) => end === 'not-started')) throw error;
  const failures = outcomes.filter(outcome => shows(outcome, signature));
  const sizeOf = ({ run }: CaseOutcome): number => run?.judgement.operationCount ?? 0;
  const [example = null] = failures.toSorted((left, right) => sizeOf(left) - sizeOf(right));
  return { plan: planned.plan, counts, example };
}

function suspectsIn(outcome: CaseOutcome | null, signature: string): readonly number[] | undefined {
  return outcome?.run?.judgement.diagnosis.findings.find(found => signaturesOf(found).includes(signature))?.cases[0]
    .faults;
}
