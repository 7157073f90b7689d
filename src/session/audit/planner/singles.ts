/**
 * The first stage of an audit: each workload without faults, and each fault kind on its own.
 */
import { present } from '../../../base/assert.ts';
import { groupBy } from '../../../base/group-by.ts';
import type { Random } from '../../../base/random.ts';
import { usualSetup } from './candidates.ts';
import { layOut } from './layout.ts';
import { type Episode, fits, type Space } from './space.ts';

/** `turn` rotates the workloads among the fault kinds. */
export type Single = { readonly rank: number; readonly turn: number } & (
  | { readonly workload: string }
  | { readonly kind: string }
);

/** By rank, with workloads and faults taking turns. */
export function singlesOf({ workloads, moves }: Space): readonly Single[] {
  const kinds = [...new Map(moves.map(({ kind, rank }) => [kind, { kind, rank }])).values()];
  return [workloads.filter(({ needsFault }) => !needsFault).map(({ name, rank }) => ({ workload: name, rank })), kinds]
    .flatMap(list => [...groupBy<(typeof list)[number], number>(list, ({ rank }) => rank).values()])
    .flatMap(peers => peers.map((each, turn) => ({ ...each, turn })))
    .toSorted((one, other) => one.rank - other.rank || one.turn - other.turn);
}

/** Null if the space no longer allows it. */
export function singleEpisode(single: Single, space: Space, random: Random): Episode | null {
  const options = { space, random, atOnce: 1 };
  if ('workload' in single) {
    const workload = space.workloads.find(({ name }) => name === single.workload);
    // Without faults, only contention reveals anything.
    return workload ? layOut({ ...usualSetup(space, workload), load: space.loads[1] ?? 'usual' }, [], options) : null;
  }
  const variants = space.moves.filter(({ kind }) => kind === single.kind);
  for (const nodes of space.nodeCounts) {
    const possible = space.workloads.filter(workload => variants.some(move => fits(move, { nodes, workload })));
    const bestRank = Math.min(...possible.map(({ rank }) => rank));
    const best = possible.filter(({ rank }) => rank === bestRank);
    const workload = possible.find(({ faults }) => faults.includes(single.kind)) ?? best[single.turn % best.length];
    if (!workload) continue;
    const moves = variants.filter(move => fits(move, { nodes, workload }));
    const count = present(moves[0]).isExclusive ? 1 : 4 - single.rank;
    const chosen = Array.from({ length: count }, (_, at) => present(moves[at % moves.length]));
    return layOut({ ...usualSetup(space, workload), nodes }, chosen, options);
  }
  return null;
}
