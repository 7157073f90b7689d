/**
 * Storms: partitions, crashes and pauses in quick succession, two at a time. Settling and final reads cost the same after one fault as
 * after ten, and many bugs need one fault to interrupt the recovery from another.
 */
import { layOut } from './layout.ts';
import { withLargestMix } from './mixes.ts';
import { inTurns, kindsIn, type Opening, type OpeningContext, revealingSetup, workloadFor } from './opening.ts';
import { canMix, type Episode, fits, type Move, type Setup, type Space } from './space.ts';

const families = ['partition', 'crash', 'pause'] as const;
/** An upper bound: the layout drops the faults that would begin too late. */
const rounds = 4;
/** Shortened faults wait for no failover. */
const firstStretch = 0.7;

/** The variants of the most revealing kind of each family. */
function stormKinds(setup: Setup, { space, suitsStorm }: OpeningContext): readonly (readonly Move[])[] {
  const usable = space.moves.filter(move => move.rank === 1 && canMix(move) && !move.when && fits(move, setup));
  return (space.followsNemesis ? [] : families)
    .flatMap(family => kindsIn(usable.filter(move => move.family === family)).slice(0, 1))
    .filter(variants => variants.every(suitsStorm));
}

/** Continues the episode with a storm, in which its own faults take turns with the usual ones. */
export function withStorm(episode: Episode, context: OpeningContext): Episode {
  const { space, random, allows } = context;
  const usual = stormKinds(episode, context);
  if (usual.length === 0 || !episode.moves.every(canMix)) return episode;
  const own = episode.moves.filter(({ when, after }) => !when && !after);
  const moves = Array.from({ length: rounds }, () => random.shuffle(usual))
    .flat()
    .flatMap(variants => [...(own.length > 0 ? [random.pick(own)] : []), random.pick(variants)]);
  const longer = layOut(episode, moves, { space, random, atOnce: space.spacing.atOnce, continues: episode });
  return allows(longer) ? longer : episode;
}

/** The first episode of an audit. Most bugs are shallow, and the later episodes show which fault one needs. */
export function firstStorm({ nodeCounts: [nodes = 1] }: Space): Opening {
  return {
    rank: 0,
    isStorm: true,
    episode(context) {
      const { space, random } = context;
      const outages = space.moves.filter(({ crashes }) => !crashes);
      const workload = workloadFor(outages, { space: withLargestMix(space), nodes, turn: 0 });
      const setup = workload && revealingSetup(space, workload);
      const kinds = setup ? stormKinds(setup, context) : [];
      if (!setup || kinds.length < 2) return null;
      return layOut({ ...setup, stretch: firstStretch * space.slower }, inTurns(kinds, 2), {
        space,
        random,
        atOnce: space.spacing.atOnce,
      });
    },
  };
}
