/**
 * Volleys: episodes of several faults of one variant, each of which goes through many places. A store has thousands of functions,
 * so a few holds among other faults would never meet the one that matters. Some of the code runs only in an election or a catch-up, so
 * another fault disturbs the cluster during every second one.
 *
 * They get a share of the planned time, and their variants take turns.
 */
import { pickKind, randomTuning } from './candidates.ts';
import { layOut } from './layout.ts';
import { withLargestMix } from './mixes.ts';
import { kindsIn, type OpeningContext, revealingSetup, workloadFor } from './opening.ts';
import { canMix, type Episode, fits, type Move, type Setup, type Space } from './space.ts';

const usualShare = 0.25;
/** Of the faults in one volley together. */
const lengthMs = 16_000;

export class Volleys {
  private turn = 0;
  /** Planned time that the other episodes have earned for volleys. */
  private creditMs = 0;

  /** Call it for each episode that is no volley. */
  earn({ timeLimitMs }: Episode, space: Space): void {
    const share = Math.min(0.75, Math.max(usualShare, 1 / kindsIn(space.moves).length));
    this.creditMs += (timeLimitMs * share) / (1 - share);
  }

  /** Null unless one is due. `nodes` is the size of the last episode's cluster. */
  next(context: OpeningContext, nodes: number): Episode | null {
    const { space, random, allows } = context;
    const variants = space.moves.filter(({ comesInVolleys }) => comesInVolleys);
    if (variants.length === 0 || space.followsNemesis || this.creditMs < lengthMs) return null;
    const turn = this.turn++;
    const move = variants[turn % variants.length];
    const workload = move && workloadFor([move], { space: withLargestMix(space), nodes, turn });
    if (!workload || !fits(move, { nodes, workload })) return null;
    // Other settings cost nothing where a cluster must start anyway.
    const tuning = randomTuning(space, random.fork('tuning'));
    const setup = { ...revealingSetup(space, workload), nodes, tuning, stretch: 1 };
    const moves = Array.from({ length: Math.ceil(lengthMs / move.forMs.high) }, (_, at) =>
      at % 2 === 0 && !move.load ? disturbed(move, setup, { ...context, random: random.fork('during', at) }) : move,
    );
    const volley = layOut(setup, moves, { space, random, atOnce: 1, keepsAll: true, suddenShare: 1 });
    if (!allows(volley)) return null;
    this.creditMs -= volley.timeLimitMs;
    return { ...volley, pattern: move.load };
  }
}

/** The other fault ends first, so that the recovery from it falls into this one too. */
function disturbed(move: Move, setup: Setup, { space, random, suitsStorm }: OpeningContext): Move {
  const others = space.moves.filter(
    other => other.family === 'partition' && !other.when && canMix(other) && fits(other, setup) && suitsStorm(other),
  );
  const possible = others.filter(other => space.spacing.atOnce > 1 && space.spacing.restMs(move, other) === 0);
  if (possible.length === 0) return move;
  const { forMs, ...other } = random.pick(pickKind(possible, random));
  const during = { ...other, forMs: { low: space.slower * forMs.low, high: space.slower * forMs.high } };
  return {
    ...move,
    during,
    forMs: { low: move.forMs.low + during.forMs.high, high: move.forMs.low + during.forMs.high },
  };
}
