/**
 * The first episode of each workload and of each fault kind.
 *
 * Minor kinds of one family share an episode. A workload that can join others meets the faults there, and has its own episode for
 * races. The others meet a storm at once, because each of their episodes may start a cluster.
 */
import { present } from '../../base/assert.ts';
import { groupBy } from '../../base/group-by.ts';
import { randomTuning, usualSetup } from './candidates.ts';
import { withLastRestart } from './last-restart.ts';
import { layOut } from './layout.ts';
import { hasMixes, peersOf, withLargestMix } from './mixes.ts';
import { boldestTuning, chunksOf, inTurns, kindsIn, type Opening, revealingSetup, workloadFor } from './opening.ts';
import { canMix, fits, type Move, type Space } from './space.ts';
import { withStorm } from './storm.ts';

const kindsPerEpisode = 3;
/** The final reads of a mix take as long as several faults. */
const kindsPerMix = 6;
/** One mix tests a kind with every workload, which is worth more than a second episode of another kind or a known recipe. */
const mixRank = 1.25;

export function workloadSingles({ workloads }: Space): readonly Opening[] {
  return workloads
    .filter(({ needsFault }) => !needsFault)
    .map(({ name, rank }) => ({
      rank,
      episode(context) {
        const { space, random } = context;
        const workload = space.workloads.find(each => each.name === name);
        if (!workload) return null;
        // Without faults, only contention reveals anything.
        const setup = { ...usualSetup(space, workload), load: space.loads[1] ?? 'usual' };
        const calm = layOut(setup, [], { space, random, atOnce: 1 });
        if (peersOf(workload, space).length > 0) {
          // The first of a group shows which of its workloads fail without faults.
          const isAlone = workloads.find(({ group }) => group === workload.group)?.name !== name;
          return { ...calm, isAlone };
        }
        // One episode without faults is enough: another that fails is repeated without its storm.
        return name === workloads[0]?.name && !hasMixes(space) ? calm : withStorm(calm, context);
      },
    }));
}

export function faultSingles(space: Space): readonly Opening[] {
  const { moves, followsNemesis } = space;
  // Few stores test their own operational procedures under load, so these go before the generic faults of their rank.
  const isEarly = ({ family, rank }: Move): boolean => family === 'maintenance' && rank > 1;
  const ordered = moves.toSorted((one, other) => Number(isEarly(other)) - Number(isEarly(one)));
  const alike = groupBy(kindsIn(ordered), variants => {
    const { kind, family, rank } = present(variants[0]);
    // Network faults may need another network, and so another cluster.
    if (hasMixes(space) && rank > 1 && variants.every(canMix)) return family === 'network';
    const isMinor = rank === 3 || (rank === 2 && family === 'network');
    return isMinor && !followsNemesis && variants.every(canMix) ? `${family} ${rank}` : kind;
  });
  return [...alike.values()]
    .flatMap(kinds => [...groupBy(kinds, ([first]) => JSON.stringify([first?.nodeCounts, first?.workloads])).values()])
    .flatMap(kinds => chunksOf(kinds, hasMixes(space) ? kindsPerMix : kindsPerEpisode))
    .toSorted((one, other) => present(one[0]?.[0]).rank - present(other[0]?.[0]).rank)
    .map(faultSingle)
    .map(each => (hasMixes(space) ? { ...each, rank: Math.min(each.rank, mixRank) } : each));
}

/** `turn` rotates the workloads among the fault kinds. */
function faultSingle(kinds: readonly (readonly Move[])[], turn: number): Opening {
  const { rank, family, isExclusive, needsFreshCluster } = present(kinds[0]?.[0]);
  // Tasks rewrite the most at the boldest settings, and what they wrote may be read only after a restart.
  const rewritesFiles = family === 'maintenance' && rank === 1;
  return {
    rank,
    episode(context) {
      const { space, random } = context;
      for (const nodes of space.nodeCounts) {
        // The others join its mix anyway. It would not join theirs once it has a finding, which may hide another.
        const designed = space.workloads.find(
          each =>
            peersOf(each, space).length > 0 &&
            kinds.flat().every(move => each.faults.includes(move.kind) && fits(move, { nodes, workload: each })),
        );
        const workload =
          designed ??
          workloadFor(kinds.flat(), { space: withLargestMix(space), nodes, turn }) ??
          workloadFor(kinds.flat(), { space, nodes, turn });
        if (!workload) continue;
        // Other settings cost nothing where a cluster must start anyway.
        const varied = needsFreshCluster ? randomTuning(space, random.fork('tuning')) : {};
        const tuning = rewritesFiles ? boldestTuning(space) : varied;
        const revealing = revealingSetup(space, workload);
        const usual = usualSetup(space, workload);
        // On slow links, the usual number of clients would mostly wait.
        const minor = family === 'network' ? { ...usual, load: revealing.load } : usual;
        const setup = { ...(rank === 1 ? revealing : minor), nodes, tuning };
        const possible = kindsIn(kinds.flat().filter(move => fits(move, setup)));
        const moves = inTurns(possible, isExclusive || kinds.length > 1 ? 1 : 4 - rank);
        const episode = layOut(setup, moves, { space, random, atOnce: 1, keepsAll: kinds.length > 1 });
        return withStorm(rewritesFiles ? withLastRestart(episode, context) : episode, context);
      }
      return null;
    },
  };
}
