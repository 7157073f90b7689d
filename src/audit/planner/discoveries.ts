/**
 * Variants that only a run reveals, such as crash points. Each is tried once, with the setup in which it was seen.
 * Kinds take turns, so that one with many variants does not starve the others.
 */
import { layOut } from './layout.ts';
import type { OpeningContext } from './opening.ts';
import { type Episode, fits, type Move, nameOf, type Setup } from './space.ts';

interface Discovery {
  readonly move: Move;
  readonly setup: Setup;
}

const perEpisode = 4;

export class Discoveries {
  private readonly known = new Map<string, Move>();
  private readonly tried = new Set<string>();
  /** The queue that has waited longest comes first. */
  private readonly queues = new Map<string, readonly Discovery[]>();

  countsOf(kind: string): { known: number; tried: number } {
    const own = [...this.known].filter(([, move]) => move.kind === kind);
    return { known: own.length, tried: own.filter(([name]) => this.tried.has(name)).length };
  }

  /** Called for each episode that has run, with the variants that it revealed. */
  add(setup: Episode, moves: readonly Move[]): void {
    for (const move of setup.moves) this.tried.add(nameOf(move));
    for (const move of moves) {
      if (this.known.has(nameOf(move)) || !fits(move, setup)) continue;
      this.known.set(nameOf(move), move);
      const key = `${move.kind} ${move.family}`;
      this.queues.set(key, [...(this.queues.get(key) ?? []), { move, setup }]);
    }
  }

  next({ space, random, allows }: OpeningContext): Episode | null {
    for (const [key, queue] of this.queues) {
      this.queues.delete(key);
      const [first] = queue;
      if (!first) continue;
      const batch = queue
        .filter(({ setup }) => setup === first.setup)
        .slice(0, first.move.isExclusive ? 1 : perEpisode);
      this.queues.set(
        key,
        queue.filter(each => !batch.includes(each)),
      );
      const moves = batch.map(({ move }) => move);
      const setup = { ...first.setup, stretch: space.slower, background: [] };
      const episode = layOut(setup, moves, { space, random, atOnce: 1, keepsAll: true });
      if (allows(episode)) return episode;
    }
    return null;
  }
}
