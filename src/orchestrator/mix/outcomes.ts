/** The outcomes of a mix, and retries of some of its workloads. */
import { present } from '../../base/assert.ts';
import { withPlan } from '../../config/plan/plan-run.ts';
import { mixOf, plansOfMix } from '../../run/mix/mix-plan.ts';
import type { Plan, PlannedRun } from '../../run/plan.ts';

interface Outcome<Self> {
  readonly plan: Plan;
  readonly others?: readonly Self[];
}

/** The outcome of a plan's own workload, and then those of the other runs that it lists. */
export function everyOutcome<O extends Outcome<O>>(outcome: O): readonly O[] {
  return [outcome, ...(outcome.others ?? [])];
}

export function isSameRun(one: Plan, other: Plan): boolean {
  return one.workload === other.workload && one.seed === other.seed;
}

/** The mix with only the workloads of these outcomes. Null if it has none of them. */
export function narrowedTo(planned: PlannedRun, outcomes: readonly { readonly plan: Plan }[]): PlannedRun | null {
  const plans = plansOfMix(planned.plan).filter(plan => outcomes.some(each => isSameRun(each.plan, plan)));
  return plans.length === 0 ? null : withPlan(planned, mixOf(plans));
}

/** `first`, in which each of `retried` has given way to its counterpart in `next`. */
export function withRetries<O extends Outcome<O>>(
  first: O,
  { retried, next }: { readonly retried: readonly O[]; readonly next: O },
): O {
  const [own, ...others] = everyOutcome(first).map(each => {
    const { others: _, ...alone } =
      (retried.includes(each) && everyOutcome(next).find(({ plan }) => isSameRun(plan, each.plan))) || each;
    return alone as O;
  });
  return others.length === 0 ? present(own) : { ...present(own), others };
}
