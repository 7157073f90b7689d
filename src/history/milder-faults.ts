/** Tells which faults took effect only as a milder kind. */
import { groupBy } from '../base/group-by.ts';
import type { FaultRecord } from './event.ts';

/** One phrase for each pair of kinds: `2 torn-write acted only as power-loss`. */
export function milderFaults(faults: readonly FaultRecord[]): readonly string[] {
  const milder = faults.filter(({ actedAs }) => actedAs !== undefined);
  const groups = groupBy(milder, ({ kind, actedAs }) => `${kind} acted only as ${actedAs}`);
  return Array.from(groups, ([words, { length }]) => `${length} ${words}`);
}
