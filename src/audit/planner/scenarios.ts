/**
 * Combinations that random swarms reach too late. Each is built from the traits of faults and workloads, so it applies to any
 * store, and to kinds that are added later.
 */
import { present } from '../../base/assert.ts';
import { usualSetup } from './candidates.ts';
import { layOut } from './layout.ts';
import {
  boldestTuning,
  generalRank,
  kindsIn,
  type Opening,
  revealingSetup,
  type Scenario,
  workloadFor,
} from './opening.ts';
import { recipes } from './recipes.ts';
import { canMix, fits, isOutage, type Move, type Space } from './space.ts';

/** After the most revealing faults alone, and before everything of the second rank. */
const earlyRank = 1.5;

/** The sorts of scenario take turns. Those after the first few of a sort wait for the last rank. */
export function scenariosOf(space: Space): readonly Opening[] {
  if (space.followsNemesis) return [];
  return [longOutages, ...recipes.flatMap(({ scenarios }) => scenarios ?? []), duringOutage, designedPairs, procedures]
    .flatMap(sort => sort(space).map((scenario, turn) => ({ scenario, turn })))
    .toSorted((one, other) => one.turn - other.turn)
    .map(({ scenario, turn }) => openingOf(scenario, turn));
}

/** A leader stays away until even a slow failure detector has replaced it. One comes early, since short outages may cause no failover. */
function longOutages(space: Space): readonly Scenario[] {
  const [outage] = outagesOf(space, 'primaries');
  if (!outage) return [];
  const best = space.workloads.toSorted((one, other) => generalRank(one) - generalRank(other)).slice(0, 2);
  return best
    .toSorted((one, other) => Number(other.keepsEveryWrite) - Number(one.keepsEveryWrite))
    .map(({ name }, at) => ({
      workload: name,
      moves: [prolonged(outage, space)],
      ...(at === 0 && { rank: earlyRank }),
    }));
}

/** Faults that wait for a degraded state, and maintenance that a follower misses or that a crash follows. */
function duringOutage(space: Space): readonly Scenario[] {
  const [[leader], [follower]] = [outagesOf(space, 'primaries'), outagesOf(space, 'followers')];
  const mixable = space.moves.filter(canMix);
  const waiting = leader
    ? mixable.filter(({ when }) => when).map(move => prolonged({ ...leader, during: move }, space))
    : [];
  const tasks = mixable.filter(({ family }) => family === 'maintenance').slice(0, 3);
  const crash = mixable.find(({ crashes, rank }) => crashes && rank === 1);
  const setup = { tuning: boldestTuning(space) };
  const missed = follower ? tasks.map(during => ({ ...follower, during })) : [];
  const designed = space.workloads.filter(({ faults }) => tasks.some(({ kind }) => faults.includes(kind)));
  return [
    ...waiting.map(move => ({ moves: [move] })),
    ...designed.map(({ name }) => ({ moves: missed, setup, workload: name })),
    { moves: missed, setup },
    { moves: crash ? tasks.flatMap(task => [task, crash]) : [], setup, hasNoRests: true },
  ].filter(({ moves }) => moves.length > 0);
}

/**
 * Each workload under the faults that it was designed for, the last of them long. No other episode is likely to bring the two
 * together, so the first pair of each kind comes early.
 */
function designedPairs(space: Space): readonly Scenario[] {
  const kinds = new Set<string>();
  return space.workloads
    .toSorted((one, other) => one.rank - other.rank || Number(other.keepsEveryWrite) - Number(one.keepsEveryWrite))
    .flatMap(workload =>
      workload.faults.flatMap((name, turn) => {
        const own = space.moves.filter(move => move.kind === name && fits(move, usualSetup(space, workload)));
        const [first, second = first] = own;
        if (!first || !second) return [];
        const moves = first.isExclusive ? [first] : [first, prolonged(second, space)];
        const early = !kinds.has(name) && { rank: earlyRank };
        kinds.add(name);
        return { turn, workload: workload.name, moves, setup: { tuning: boldestTuning(space) }, ...early };
      }),
    )
    .toSorted((one, other) => one.turn - other.turn);
}

/**
 * The further variants of procedures that need an episode each, such as an upgrade that is rolled back. No other episode includes
 * them, so the longest comes early.
 */
function procedures({ moves }: Space): readonly Scenario[] {
  return kindsIn(moves.filter(({ family, isExclusive }) => family === 'maintenance' && isExclusive))
    .flatMap(variants => variants.slice(1))
    .toSorted((one, other) => other.forMs.high - one.forMs.high)
    .map((move, at) => ({ moves: [move], setup: { load: 'usual' }, ...(at === 0 && { rank: earlyRank }) }));
}

function outagesOf({ moves }: Space, target: string): readonly Move[] {
  return moves.filter(move => isOutage(move) && canMix(move) && move.aim.target === target);
}

/** As long as the longest stretch makes a typical fault. */
function prolonged(move: Move, { stretches, slower }: Space): Move {
  const lengthMs = Math.max(move.forMs.high, Math.round((2_000 * Math.max(...stretches)) / slower));
  return { ...move, forMs: { low: lengthMs, high: lengthMs } };
}

function openingOf(scenario: Scenario, turn: number): Opening {
  const { moves, workload: name, setup: changes, hasNoRests = false, suddenShare, rank = turn < 3 ? 2 : 3 } = scenario;
  return {
    rank,
    episode({ space, random, allows }) {
      const nodes = changes?.nodes ?? present(space.nodeCounts[0]);
      const workload = name
        ? space.workloads.find(each => each.name === name)
        : workloadFor(moves, { space, nodes, turn });
      if (!workload) return null;
      const setup = { ...revealingSetup(space, workload), ...changes };
      const possible = moves.filter(move => fits(move, setup));
      const episode = layOut(setup, possible, { space, random, atOnce: 1, keepsAll: true, hasNoRests, suddenShare });
      return possible.length > 0 && allows(episode) ? episode : null;
    },
  };
}
