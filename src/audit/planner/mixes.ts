/**
 * Chooses the workloads that run alongside that of an episode. Faults are scarce and observers cheap, so most episodes have many.
 * Some have none, because a race needs one workload at full rate.
 */
import type { Random } from '../../base/random.ts';
import { type Episode, fits, type Space, type WorkloadChoice } from './space.ts';

export interface MixOptions {
  readonly space: Space;
  readonly random: Random;
  /** The first pass is short of time, and shows each fault to every workload. */
  readonly isFirstPass: boolean;
  readonly allows: (episode: Episode) => boolean;
}

const aloneShare = 0.2;
/** Each workload has its connections, its final reads and its checks, and an essential episode must end in time. */
const mostIfEssential = 2;

export function alongside(
  episode: Episode,
  { space, random, isFirstPass, allows }: MixOptions,
): readonly WorkloadChoice[] {
  if (episode.isAlone || episode.load === 'saturated' || (!isFirstPass && random.chance(aloneShare))) return [];
  const share = isFirstPass ? 1 : random.pick([0.25, 0.5, 1]);
  const peers = peersOf(episode.workload, space).filter(workload => {
    const own = { ...episode, workload };
    return episode.moves.every(move => fits(move, own)) && allows(own) && random.chance(share);
  });
  if (!episode.isEssential) return peers;
  // The configured workload is the first of its rank.
  return peers.toSorted((one, other) => one.rank - other.rank).slice(0, mostIfEssential);
}

/** The other workloads that can use its cluster. */
export function peersOf(
  { name, group }: WorkloadChoice,
  { workloads }: Pick<Space, 'workloads'>,
): readonly WorkloadChoice[] {
  return workloads.filter(each => group !== undefined && each.group === group && each.name !== name);
}

export function hasMixes(space: Space): boolean {
  return space.workloads.some(workload => peersOf(workload, space).length > 0);
}

/** Only the workloads that bring the most others along, unless they are all of a lower rank than the best. */
export function withLargestMix(space: Space): Space {
  const bestRank = Math.min(...space.workloads.map(({ rank }) => rank));
  const best = space.workloads.filter(({ rank }) => rank === bestRank);
  const most = Math.max(...best.map(each => peersOf(each, space).length));
  return { ...space, workloads: space.workloads.filter(each => peersOf(each, space).length >= most) };
}
