/**
 * Finds the maintenance that a store has begun by itself under steady load. Rotations, checkpoints and compactions create, rename, cut
 * or sync files that the routine leaves alone.
 */
import { groupBy } from '../../base/group-by.ts';
import { present } from '../../base/assert.ts';
import { labelOf } from './calls.ts';
import type { DurableLog } from './models.ts';

/** The first and the last cut. */
export interface Cuts {
  readonly first: number;
  readonly last: number;
}

/** A call is rare if fewer than one in so many are like it. */
const rarity = 500;
const callsAround = 30;
const mostMoments = 16;

/** Around the first and the last time of each rare call, the rarest first. */
export function cutsAroundRareCalls({ calls, minorFiles }: DurableLog, { first, last }: Cuts): readonly Cuts[] {
  const notable = [...calls.keys()].slice(first, last).filter(index => {
    const { type, file } = present(calls[index]);
    return type !== 'write' && !minorFiles.has(file);
  });
  const rare = [...groupBy(notable, index => labelOf(present(calls[index]))).values()]
    .filter(({ length }) => length * rarity < last - first)
    .toSorted((one, other) => one.length - other.length);
  const moments: number[] = [];
  for (const index of rare.flatMap(alike => [present(alike[0]), present(alike.at(-1))]))
    if (moments.every(other => Math.abs(index - other) > callsAround / 2)) moments.push(index);
  return moments
    .slice(0, mostMoments)
    .map(index => ({ first: Math.max(first, index - callsAround), last: Math.min(last, index + callsAround) }));
}

/** More than the restarts within a recording explain. */
const leastRepetitions = 5;

/** Whether it replaces or removes files again and again, but not with every write, as a rollback journal does. */
export function repeatsMaintenance({ calls, minorFiles }: DurableLog, { first, last }: Cuts): boolean {
  const major = calls.slice(first, last).filter(({ file }) => !minorFiles.has(file));
  const changes = major.filter(({ type }) => type === 'rename' || type === 'remove');
  return [...groupBy(changes, call => labelOf(call)).values()].some(
    ({ length }) => length >= leastRepetitions && length * callsAround < major.length,
  );
}
