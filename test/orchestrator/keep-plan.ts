import { keepShrunk } from '../../src/orchestrator/keep-plan.ts';

/** Saves a regression plan, or changes the counts of the same one. */
export function keepPlan(folder, plan) {
  return keepShrunk(folder, plan, { from: [], onlyIfNew: false });
}
