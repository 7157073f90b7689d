/**
 * The anomalies of a run, and the operations that they cite. `view.anomaly` is an index into this list.
 */
import { addTo } from '../../../../base/group-by.ts';
import { type FoundAnomaly, foundAnomalies } from '../../../anomalies.ts';
import type { Report } from '../../../data.ts';
import { remembered } from '../../parts/remembered.ts';
import type { State } from '../state.ts';

export function anomaliesOf({ data }: Report): readonly FoundAnomaly[] {
  return foundAnomalies(data.results);
}

/** The operations that explain an anomaly, in order of invocation. */
export function operationsOf({ operations, evidence }: FoundAnomaly): readonly number[] {
  const ids = new Set([...operations, ...(evidence?.operations.map(({ id }) => id) ?? [])]);
  return [...ids].toSorted((a, b) => a - b);
}

/** By id of an operation: the anomalies that cite it. */
export const citations = remembered((report: Report): ReadonlyMap<number, readonly number[]> => {
  const found = new Map<number, number[]>();
  for (const [number, anomaly] of anomaliesOf(report).entries()) {
    for (const id of operationsOf(anomaly)) if (id < report.operations.length) addTo(found, id, number);
  }
  return found;
});

/** Explains another anomaly, from the beginning of its first partial linearization. */
export function showAnomaly(state: State, anomaly: number): void {
  state.set({ anomaly, order: 0, step: null, at: 'counterexample' });
}
