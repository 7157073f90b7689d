/**
 * Counts which pairs of choices have been tried, and rates an episode by what it would add for its cost.
 * Picking the best of a few random candidates approximates a pairwise covering array.
 */
import { sum } from '../../base/sum.ts';
import { type Episode, type Move, nameOf } from './space.ts';

/** Starting, settling and stopping a cluster. */
export const overheadMs = 5_000;
const loadCosts = { usual: 1, light: 1, crowded: 1.05, busy: 1.15, saturated: 1.5 } as const;

export class Coverage {
  private readonly counts = new Map<string, number>();

  add(episode: Episode): void {
    const observed = (episode.alongside ?? []).flatMap(({ name }) =>
      episode.moves.map(({ family }) => `${name} under ${family}`),
    );
    for (const pair of new Set([...pairsOf(episode).keys(), ...observed]))
      this.counts.set(pair, (this.counts.get(pair) ?? 0) + 1);
  }

  valueOf(episode: Episode): number {
    const gain = sum(Array.from(pairsOf(episode), ([pair, weight]) => weight / (1 + (this.counts.get(pair) ?? 0))));
    return gain / ((overheadMs + episode.timeLimitMs) * loadCosts[episode.load] * (1 + episode.nodes / 10));
  }
}

/** How much more often something is tried, by its rank and by the claims that it can refute. */
export function weightOf({ rank, refutable = 1 }: Pick<Move, 'rank' | 'refutable'>): number {
  return 2.5 ** (1 - rank) * refutable;
}

function pairsOf(episode: Episode): ReadonlyMap<string, number> {
  const { workload, nodes, load, stretch, keys, valueBytes, shape, tuning, moves, schedule } = episode;
  const pairs = new Map<string, number>();
  // A fault counts for less under a workload that would hardly notice what it does.
  const add = (pair: string, weight: number): void => void pairs.set(pair, weight * Math.sqrt(weightOf(workload)));
  const details = [...Object.entries(shape ?? { keys, valueBytes }), ...Object.entries(tuning)].map(entry =>
    entry.join('='),
  );
  for (const choice of [`${nodes} nodes`, load, ...details]) add(`${workload.name} with ${choice}`, 0.5);
  for (const [at, move] of moves.entries()) {
    const weight = weightOf(move);
    add(`${workload.name} under ${move.family}`, weight);
    add(`${workload.name} with ${move.kind}`, (workload.faults.includes(move.kind) ? 6 : 2) * weight);
    add(`${move.kind} on ${nodes} nodes, ${load}`, weight);
    add(`${nameOf(move)} for ${stretch}`, weight);
    for (const choice of details) add(`${move.kind} with ${choice}`, weight / 5);
    const previous = moves[at - 1];
    if (!previous) continue;
    const order = schedule[at]!.beginMs < schedule[at - 1]!.endMs ? 'during' : 'after';
    // Maintenance rarely fails on its own.
    const isMixed = (move.family === 'maintenance') !== (previous.family === 'maintenance');
    add(
      `${move.kind} ${move.aim.target} ${order} ${previous.kind} ${previous.aim.target}`,
      weight * weightOf(previous) * (isMixed ? 2 : 0.5),
    );
  }
  return pairs;
}
