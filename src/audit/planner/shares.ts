/**
 * The whole order of priorities of an audit. Each source of episodes gets its share of the measured time from the first minute. A source
 * that has nothing for the store leaves its share to the others.
 */
import { kindsIn } from './choices.ts';
import { isReplicated, type Space } from './space.ts';

const percent = {
  /** Long episodes with many changes of leader and of majority, under partitions, kills and pauses. */
  elections: { replicated: 52, single: 0 },
  /** Every workload and fault kind, and combinations that have revealed bugs. Each night continues the list. */
  recipes: { replicated: 27, single: 30 },
  /** Restarts from the states that a crash could leave on the disk. */
  'crash-states': { replicated: 12, single: 52 },
  /** Many brief faults of one variant, such as holds. */
  volleys: { replicated: 3, single: 6 },
  /** Variants that only a run reveals, such as crash points. */
  discoveries: { replicated: 3, single: 7 },
  /** Random episodes that cover untried pairs, or vary one that showed rare behaviour. */
  swarms: { replicated: 3, single: 5 },
} as const;

export type SourceName = keyof typeof percent;
export const sourceNames = Object.keys(percent) as readonly SourceName[];

/** Between 0 and 1. Volleys test their kind best, so they get more in an audit of few kinds. */
export function shareOf(source: SourceName, space: Space): number {
  const usual = percent[source][isReplicated(space) ? 'replicated' : 'single'] / 100;
  return source === 'volleys' ? Math.max(usual, 1 / Math.max(1, kindsIn(space.moves).length)) : usual;
}
