/**
 * Gives the faults of an episode their times. Each of `atOnce` lanes has one fault after the other.
 */
import type { Random } from '../../../base/random.ts';
import type { ScheduledFault } from '../../../fault/fault.ts';
import type { Episode, Move, Setup, Space } from './space.ts';

export interface LayoutOptions {
  readonly space: Pick<Space, 'slower' | 'spacing'>;
  readonly atOnce: number;
  readonly random: Random;
}

const withoutFaultsMs = 2_500;
/** How long a fault waits for a state of the system. */
const patienceMs = 4_000;
/** Lets a fault that another one builds on finish, and clients write in between. */
const preparationMs = 3_500;
/** No fault begins later, so that long faults and long rests do not make an episode endless. */
const latestBeginMs = 7_000;

export function layOut(setup: Setup, wanted: readonly Move[], { space, atOnce, random }: LayoutOptions): Episode {
  const { slower, spacing } = space;
  const marginMs = Math.min(5_000, 1_000 * slower);
  const gapMs = (): number => slower * (atOnce === 1 ? random.integer(700, 1_300) : random.integer(100, 900));
  const lanes = Array.from({ length: atOnce }, (_, lane) => marginMs + (lane === 0 ? 0 : gapMs()));
  const moves = wanted.flatMap(move => (move.after ? [move.after, move] : [move]));
  const schedule: ScheduledFault[] = [];
  for (const move of moves) {
    const freeMs = Math.min(...lanes);
    const rested = schedule.map(earlier => {
      const restMs = move.after ? preparationMs * slower : spacing.restMs(earlier, move);
      return restMs > 0 ? earlier.endMs + restMs : earlier.beginMs;
    });
    const beginMs = Math.max(freeMs, ...rested);
    if (schedule.length >= 2 && beginMs > latestBeginMs * slower) break;
    const forMs = Math.max(50, Math.round(setup.stretch * random.integer(move.forMs.low, move.forMs.high)));
    const endMs = beginMs + forMs + (move.when ? patienceMs * slower : 0);
    const when = move.when && { when: { state: move.when, forMs } };
    schedule.push({ id: schedule.length + 1, beginMs, endMs, kind: move.kind, ...move.aim, ...when });
    lanes[lanes.indexOf(freeMs)] = endMs + gapMs();
  }
  const timeLimitMs = Math.max(withoutFaultsMs, ...schedule.map(({ endMs }) => endMs + marginMs));
  return { ...setup, moves: moves.slice(0, schedule.length), schedule, timeLimitMs };
}
