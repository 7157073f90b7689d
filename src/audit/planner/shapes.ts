/** The shapes of data in an audit: how they are drawn, and fitted to what the store takes. */
import { type KeyShape, valueSizes } from '../../base/key-shape.ts';
import type { Random } from '../../base/random.ts';
import type { WorkloadChoice } from './space.ts';

/** The other episodes of the workload have its usual, short-lived keys. */
const shapedShare = 0.75;

export function randomShape(workload: WorkloadChoice, random: Random): KeyShape | undefined {
  if (!workload.shapes || !random.chance(shapedShare)) return undefined;
  const keys = random.pick([1, 30, 1_000, 10_000]);
  const shape = {
    keys,
    skew: random.pick([0, 0.5, 1]),
    reads: random.pick([0.1, 0.5, 0.9]),
    deletes: keys === 1 ? 0 : random.pick([0, 0.1, 0.5]),
    bytes: random.pick([0, ...valueSizes]),
  };
  return fitted(shape, workload);
}

/** Undefined if the workload takes none. */
export function fitted(shape: KeyShape, { shapes }: WorkloadChoice): KeyShape | undefined {
  if (!shapes) return undefined;
  return { ...shape, deletes: shapes.hasDeletes ? shape.deletes : 0, bytes: Math.min(shape.bytes, shapes.mostBytes) };
}
