/**
 * Episodes in which faults overlap in ways that random times rarely produce: pairs whose edges are aligned, and outages on a
 * network that is degraded throughout.
 */
import type { Random } from '../../base/random.ts';
import { pickWeighted, usualSetup } from './candidates.ts';
import { weightOf } from './coverage.ts';
import { layOut } from './layout.ts';
import { generalRank, inTurns, kindsIn, type OpeningContext } from './opening.ts';
import {
  type Alignment,
  canMix,
  type Episode,
  fits,
  isOutage,
  type Move,
  nameOf,
  type Setup,
  type Space,
} from './space.ts';

interface Weighted {
  readonly move: Move;
  readonly weight: number;
}

const hitsLeader = ({ aim }: Move): boolean => aim.target === 'primaries';
const hitsMany = ({ aim }: Move): boolean => aim.target === 'all' || aim.target === 'majority';
const interrupts = (move: Move): boolean => isOutage(move) || move.crashes === true;

/** Which pairs of faults are worth running with each alignment. */
const suits: Readonly<Record<Alignment, (first: Move, second: Move, space: Space) => boolean>> = {
  // Both hit the same leader, which then leaves the first fault and is still in the second.
  'same-begin': (first, second, { spacing }) =>
    hitsLeader(first) && hitsLeader(second) && interrupts(first) && spacing.restMs(first, second) === 0,
  // A deposed leader returns to nodes that have just restarted.
  'same-end': (first, second) => hitsLeader(first) && isOutage(first) && second.crashes === true && hitsMany(second),
  // A node is disturbed while it catches up.
  'across-end': (first, second, { spacing }) => interrupts(first) && spacing.restMs(first, second) === 0,
};

const movesPerEpisode = 5;
/** Of each kind. */
const mostVariants = 3;

export class Overlaps {
  private readonly tries = new Map<string, number>();
  private turn = 0;

  /** The sorts of overlap take turns. Null if no two faults may overlap. */
  next({ space, random, allows }: OpeningContext): Episode | null {
    const setup = setupFor(space, random);
    if (!setup) return null;
    const usable = usableMoves(space, setup);
    const possible = (some: readonly Weighted[], background: readonly Move[] = []): readonly Weighted[] =>
      some.filter(({ move }) => {
        const moves = [move, ...(move.during ? [move.during] : []), ...background];
        return allows({ ...setup, moves, schedule: [], timeLimitMs: 0 });
      });
    const background = backgroundFor(space, setup, random);
    const outages = background.length > 0 ? usable.filter(({ move }) => isOutage(move)) : [];
    const pairs = (alignment: Alignment): readonly Weighted[] => possible(pairsOf(usable, alignment, space));
    const sorts = [
      { pools: [pairs('same-begin'), pairs('same-end')] },
      { pools: [possible(outages, background)], background },
      { pools: [pairs('across-end'), pairs('same-end')] },
    ]
      .map(sort => ({ ...sort, pools: sort.pools.filter(pool => pool.length > 0) }))
      .filter(({ pools }) => pools.length > 0);
    const sort = sorts[this.turn++ % sorts.length];
    if (!sort) return null;
    const count = Math.ceil(movesPerEpisode / Math.sqrt(space.slower));
    const moves = Array.from({ length: count }, (_, at) => this.pick(sort.pools[at % sort.pools.length] ?? [], random));
    const chosen = { ...setup, ...(sort.background && { background: sort.background }) };
    // Faults that are allowed alone may together repeat a finding.
    const episodes = [moves, moves.slice(0, 1)].map(some =>
      layOut(chosen, some, { space, random, atOnce: 1, keepsAll: true }),
    );
    return episodes.find(allows) ?? null;
  }

  /** A weighted choice in which a move loses weight each time it is picked. */
  private pick(pool: readonly Weighted[], random: Random): Move {
    const triesOf = (move: Move): number => this.tries.get(nameOf(move)) ?? 0;
    const { move } = pickWeighted(pool, each => each.weight / (1 + triesOf(each.move)), random);
    this.tries.set(nameOf(move), triesOf(move) + 1);
    return move;
  }
}

/** In the smallest cluster that has a majority, one node's mistake is least likely to be outvoted. */
function setupFor(space: Space, random: Random): Setup | null {
  const workloads = space.workloads.filter(({ needsFault }) => !needsFault);
  if (workloads.length === 0 || space.spacing.atOnce < 2) return null;
  const workload = pickWeighted(workloads, each => weightOf({ rank: generalRank(each) }) ** 2, random);
  const usual = usualSetup(space, workload);
  const nodes = space.nodeCounts.includes(3) ? 3 : usual.nodes;
  return nodes > 1 ? { ...usual, nodes, load: space.loads.length > 1 ? 'crowded' : 'usual' } : null;
}

/** Variants that target the leader get the full weight of their kind. The others get less the later they are listed. */
function usableMoves({ moves }: Space, setup: Setup): readonly Weighted[] {
  const usable = moves.filter(move => move.rank < 3 && canMix(move) && !move.when && !move.after && fits(move, setup));
  return kindsIn(usable).flatMap(variants =>
    variants
      .slice(0, mostVariants)
      .map((move, at) => ({ move, weight: weightOf(move) * (hitsLeader(move) ? 1 : 1 / Math.sqrt(1 + at)) })),
  );
}

function pairsOf(usable: readonly Weighted[], alignment: Alignment, space: Space): readonly Weighted[] {
  return usable.flatMap(first =>
    usable
      .filter(second => second.move.kind !== first.move.kind && suits[alignment](first.move, second.move, space))
      .map(second => ({
        move: { ...first.move, during: second.move, alignment },
        weight: first.weight * second.weight,
      })),
  );
}

function backgroundFor({ moves }: Space, setup: Setup, random: Random): readonly Move[] {
  const mild = inTurns(kindsIn(moves.filter(move => move.isMild && canMix(move) && fits(move, setup))), 1);
  const some = mild.filter(() => random.chance(0.7));
  return some.length > 0 ? some : mild;
}
