/**
 * Orders the first pass for the time given. The usual order tries the most revealing faults in depth before it turns to others, so a short
 * audit would never see most families. If they do not all come in the first half of the budget, the first opening of each goes ahead. If
 * that is still too slow, the openings lose their closing storms, which about double their length. The order is revised after each
 * episode, when it is known what one costs.
 */
import { sum } from '../../base/sum.ts';
import { peersOf } from './mixes.ts';
import type { Opening, OpeningContext } from './opening.ts';
import type { Episode, Space } from './space.ts';

export interface Time {
  /** The topics of the episodes so far. */
  readonly seen: ReadonlySet<string>;
  /** What is left of it. */
  readonly budgetMs: number;
  /** What an episode costs besides its main phase. */
  readonly overheadMs: number;
}

const tourShare = 0.5;
const safeShare = 0.8;
/** Overlapping faults wait until no opening of a lower rank is left. */
const tourRank = 1;

export function orderedForTime<O extends Opening>(openings: readonly O[], context: OpeningContext, time: Time): O[] {
  const fits = (some: readonly O[], share = tourShare): boolean => {
    const episodes = some.flatMap(opening => opening.episode(context) ?? []);
    return sum(episodes.map(({ timeLimitMs }) => timeLimitMs + time.overheadMs)) <= share * time.budgetMs;
  };
  const whole = firstOfEachTopic(openings, context, new Set(time.seen));
  // The extremes fill no row of the matrix, so they yield to a family that might otherwise go untested.
  const isExtreme = (opening: O): number => Number(opening.episode(context)?.extreme !== undefined);
  const hasTime = fits(whole.map(withoutClosingStorm), safeShare);
  const tour = hasTime ? whole : whole.toSorted((one, other) => isExtreme(one) - isExtreme(other));
  const last = openings.findLastIndex(opening => tour.includes(opening));
  if (fits(openings.slice(0, last + 1))) return [...openings];
  const ordered = [
    ...tour.map(opening => ({ ...opening, rank: Math.min(opening.rank, tourRank) })),
    ...openings.filter(opening => !tour.includes(opening)),
  ];
  return fits(tour) ? ordered : ordered.map(withoutClosingStorm);
}

export function withoutClosingStorm<O extends Opening>(opening: O): O {
  if (opening.isStorm) return opening;
  return { ...opening, episode: context => opening.episode({ ...context, suitsStorm: () => false }) };
}

function firstOfEachTopic<O extends Opening>(
  openings: readonly O[],
  context: OpeningContext,
  seen: Set<string>,
): readonly O[] {
  return openings.filter(opening => {
    const episode = withoutClosingStorm(opening).episode(context);
    const before = seen.size;
    for (const topic of episode ? topicsOf(episode, context.space) : []) seen.add(topic);
    return seen.size > before;
  });
}

/**
 * The rows of the matrix that it fills, and two situations whose bugs nothing else shows: a deletion, which can be lost although every
 * write is kept, and the crash of a node that has no replica to repair it. Each extreme is a topic of its own.
 */
export function topicsOf({ moves, workload, isAlone, nodes, extreme }: Episode, space: Space): readonly string[] {
  if (extreme) return [`${extreme} ${moves[0]?.family ?? 'none'}`];
  const topics: string[] = moves.length === 0 ? ['none'] : moves.map(({ family }) => family);
  const workloads = isAlone ? [workload] : [workload, ...peersOf(workload, space)];
  if (workloads.some(({ deletes }) => deletes)) topics.push('delete');
  if (nodes === 1 && moves.some(({ crashes }) => crashes)) topics.push('lone crash');
  return topics;
}
