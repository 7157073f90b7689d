/**
 * The first episode of an audit that may have time for only a few: the leader is killed, the next one is cut off, and the power fails.
 * The usual order spends several episodes and two clusters on these, and its opening storm waits for no failover.
 *
 * The power loss comes last, because some stores need an operator after it.
 */
import type { FaultKind } from '../../fault/fault.ts';
import { partition } from '../../fault/kinds/partition.ts';
import { powerLoss } from '../../fault/kinds/power-loss.ts';
import { kill } from '../../fault/kinds/process.ts';
import { usualSetup } from './candidates.ts';
import { layOut } from './layout.ts';
import { peersOf } from './mixes.ts';
import { type Opening, type OpeningContext, workloadFor } from './opening.ts';
import { canMix, type Episode, fits, type Move, type Space } from './space.ts';

/** Lets a node that is ready again also rejoin the others. */
const restMs = 4_000;

/** A power loss that the claims except would excuse what the other faults lose, so it follows in an episode of its own. */
export const essentials: readonly Opening[] = [
  openingWith(space => essentialMoves(space.moves.filter(canMix))),
  openingWith(space => exceptedPowerLoss(space.moves)),
];

function openingWith(movesIn: (space: Space) => readonly Move[]): Opening {
  return { rank: 0, episode: context => episodeWith(movesIn(context.space), context) };
}

function episodeWith(moves: readonly Move[], { space, random, allows }: OpeningContext): Episode | null {
  const [configured] = space.workloads;
  const [nodes = 1] = space.nodeCounts;
  if (!configured || moves.length === 0) return null;
  // These can take over the cluster of the survey.
  const workloads = [configured, ...peersOf(configured, space)];
  const workload = workloadFor(moves, { space: { ...space, workloads }, nodes, turn: 0 });
  if (!workload) return null;
  // A crowd of client programs would take long to start.
  const setup = { ...usualSetup(space, workload), keys: workload.keyCounts.at(-1) ?? null };
  const possible = moves.filter(move => fits(move, setup));
  const spacing = { atOnce: 1, restMs: () => restMs };
  const episode = layOut(setup, possible, { space: { ...space, spacing }, random, atOnce: 1, keepsAll: true });
  return allows(episode) ? { ...episode, isEssential: true } : null;
}

function exceptedPowerLoss(moves: readonly Move[]): readonly Move[] {
  const all = moves.filter(({ kind, when }) => kind === powerLoss.name && !when);
  return all.some(canMix) ? [] : all.slice(0, 1);
}

function essentialMoves(moves: readonly Move[]): readonly Move[] {
  const usable = moves.filter(move => !move.when);
  const of = ({ name }: FaultKind): readonly Move[] => usable.filter(({ kind }) => kind === name);
  const leaderCrashes = of(kill).filter(({ aim }) => aim.target === 'primaries');
  // Each group has its own leader.
  const onePerGroup = leaderCrashes.filter(
    move => move === leaderCrashes.find(({ aim }) => aim.group === move.aim.group),
  );
  return [...onePerGroup, ...of(partition).slice(0, 1), ...of(powerLoss).slice(0, 1)];
}
