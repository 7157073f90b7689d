/**
 * Ends an episode with a crash of all nodes. A replica can serve from memory what its files lack, and only a restart shows that to
 * the final reads. It can also repair what was wrong in memory, so most episodes have none.
 *
 * It is an ordinary fault of the plan: the selection of faults and the store's claims apply to it, and shrinking can remove it.
 */
import { layOut } from './layout.ts';
import type { OpeningContext } from './opening.ts';
import { canMix, type Episode, fits, type Move } from './space.ts';

export function withLastRestart(episode: Episode, { space, random, allows, suitsStorm }: OpeningContext): Episode {
  const { moves, background = [] } = episode;
  const restart = space.moves.find(move => restartsAll(move) && canMix(move) && fits(move, episode));
  if (!restart || !suitsStorm(restart) || space.followsNemesis) return episode;
  if (moves.length === 0 || moves.at(-1) === restart || !moves.every(canMix) || background.length > 0) return episode;
  const brief = { ...episode, stretch: Math.min(episode.stretch, space.slower) };
  const options = { space, random: random.fork('last restart'), atOnce: 1, keepsAll: true, continues: episode };
  const longer = { ...layOut(brief, [restart], options), stretch: episode.stretch, stormLength: 0 };
  return allows(longer) ? longer : episode;
}

/** A graceful stop would let the nodes write down what they hold. Faults that need a prepared cluster wait for a point. */
export function restartsAll({ family, rank, aim, when, needsFreshCluster }: Move): boolean {
  return family === 'crash' && rank === 1 && aim.target === 'all' && !when && !needsFreshCluster;
}
