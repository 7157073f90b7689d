/**
 * A mix is several workloads under the same faults. Each is a run with a plan of its own, which lists the others under `alongside`,
 * so the plan of any of them repeats the whole mix.
 */
import { present } from '../../base/assert.ts';
import { clusterFields, type EarlierPlan, mixFields, type Plan } from '../plan.ts';

const sharedFields = { ...clusterFields, ...mixFields };

/** The plan of each workload, beginning with the given one. */
export function plansOfMix(plan: Plan): readonly Plan[] {
  const { failure: _, ...shared } = only(plan, sharedFields);
  const all = [without(plan, sharedFields), ...(plan.alongside ?? [])];
  return all.map((own, at) => (at === 0 ? plan : { ...shared, ...own, alongside: all.toSpliced(at, 1) }));
}

/** The first plan, with the workloads of the others alongside. */
export function mixOf([first, ...others]: readonly Plan[]): Plan {
  const { alongside: _, ...own } = present(first);
  return others.length === 0 ? own : { ...own, alongside: others.map(each => without(each, sharedFields)) };
}

export function isOneRun({ alongside, earlier }: Plan): boolean {
  return !alongside && !earlier;
}

export function asEarlier(plan: Plan): EarlierPlan {
  return without(plan, clusterFields);
}

/** What runs on the cluster before the plan, in order. */
export function earlierPlans(plan: Plan): readonly Plan[] {
  const { failure: _failure, episode: _episode, earlier = [], ...shared } = only(plan, clusterFields);
  return earlier.map((own, at) => ({ ...shared, ...own, ...(at > 0 && { earlier: earlier.slice(0, at) }) }));
}

function only<K extends keyof Plan>(plan: Plan, fields: Readonly<Record<K, true>>): Pick<Plan, K> {
  return Object.fromEntries(Object.entries(plan).filter(([key]) => key in fields)) as Pick<Plan, K>;
}

function without<K extends keyof Plan>(plan: Plan, fields: Readonly<Record<K, true>>): Omit<Plan, K> {
  return Object.fromEntries(Object.entries(plan).filter(([key]) => !(key in fields))) as Omit<Plan, K>;
}
