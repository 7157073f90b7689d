/**
 * A mix is several workloads under the same faults. Each is a run with a plan of its own, which lists the others under `alongside`,
 * so the plan of any of them repeats the whole mix.
 */
import { present } from '../../base/assert.ts';
import type { EarlierPlan, Plan } from '../plan.ts';
import { fieldsWith } from '../plan-fields.ts';

/** The plan of each workload, beginning with the given one. */
export function plansOfMix(plan: Plan): readonly Plan[] {
  const { failure: _, ...shared } = fieldsWith(plan, 'cluster', 'plan', 'mix');
  const all = [fieldsWith(plan, 'workload'), ...(plan.alongside ?? [])];
  return all.map((own, at) => (at === 0 ? plan : { ...shared, ...own, alongside: all.toSpliced(at, 1) }));
}

/** The first plan, with the workloads of the others alongside. */
export function mixOf([first, ...others]: readonly Plan[]): Plan {
  const { alongside: _, ...own } = present(first);
  return others.length === 0 ? own : { ...own, alongside: others.map(each => fieldsWith(each, 'workload')) };
}

export function isOneRun({ alongside, earlier }: Plan): boolean {
  return !alongside && !earlier;
}

export function asEarlier(plan: Plan): EarlierPlan {
  return fieldsWith(plan, 'mix', 'workload');
}

/** What runs on the cluster before the plan, in order. */
export function earlierPlans(plan: Plan): readonly Plan[] {
  const { earlier = [], ...shared } = fieldsWith(plan, 'cluster');
  return earlier.map((own, at) => ({ ...shared, ...own, ...(at > 0 && { earlier: earlier.slice(0, at) }) }));
}
