/** Workloads of 0.1.0 named their model instead of holding it, and did not say what their reads return. */
import type { Workload } from './workload.ts';
import { modelByName } from '../model/catalogue.ts';
import { boundCopy } from '../base/bound-copy.ts';

/** @deprecated The `Workload` of 0.1.0. */
export interface LegacyWorkload extends Omit<Workload, 'model' | 'answers'> {
  readonly model: string | null;
}

export function upgradeWorkload(workload: Workload | LegacyWorkload): Workload {
  const { model } = workload;
  if (typeof model !== 'string' && 'answers' in workload) return workload;
  return { answers: 'other', ...boundCopy(workload), model: typeof model === 'string' ? modelByName(model) : model };
}
