/**
 * Bisection: finds the least integer with a property that all greater integers have too. For example, if a history is
 * impossible up to an event, it stays impossible whatever follows.
 */
import { countWhile } from '../../../base/bisect.ts';

/** `most` has the property, and is not tested. Nothing below `from` is considered. */
export function leastWith(most: number, has: (integer: number) => boolean, from = 0): number {
  return from + countWhile(most - from, index => !has(from + index));
}
