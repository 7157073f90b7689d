/**
 * Finds things by name, and the right name for a mistyped one.
 */
import { OrdealError } from './errors.ts';

export interface Wanted {
  /** The kind of thing, for the error: `model` gives `UNKNOWN_MODEL`. */
  readonly kind: string;
  readonly name: string;
  /** Added to the hint in parentheses. */
  readonly more?: string;
}

/** Returns the item with this name. Throws the error of `unknownName`. */
export function byName<T extends { readonly name: string }>(items: readonly T[], wanted: Wanted): T {
  const found = items.find(({ name }) => name === wanted.name);
  if (found) return found;
  throw unknownName(
    wanted,
    items.map(({ name }) => name),
  );
}

/** Makes the error for an unknown name. Its hint suggests the nearest known name. */
export function unknownName({ kind, name, more }: Wanted, known: readonly string[]): OrdealError {
  const hint = suggestion(name, known);
  return new OrdealError(`there is no ${kind} "${name}"`, {
    code: `UNKNOWN_${kind.toUpperCase()}`,
    hint: more === undefined ? hint : `${hint} (${more})`,
  });
}

/**
 * Returns the candidate that was most likely meant, or null when none is near: at most a third of the letters of the
 * longer name may be wrong (restricted Damerau-Levenshtein distance, ignoring case). Of equally near candidates, the
 * first one is returned.
 */
export function nearest(name: string, candidates: Iterable<string>): string | null {
  let best: string | null = null;
  let bestDistance = Infinity;
  for (const candidate of candidates) {
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    const allowed = Math.max(1, Math.floor(Math.max(name.length, candidate.length) / 3));
    if (distance <= allowed && distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** Returns the hint for an unknown name: the nearest candidate, or else all of them. */
export function suggestion(name: string, candidates: readonly string[]): string {
  const meant = nearest(name, candidates);
  return meant === null ? `one of ${candidates.join(', ')}` : `did you mean "${meant}"?`;
}

/** Counts the letters to insert, delete or change, and the neighbours to swap, to get from one text to the other. */
function editDistance(from: string, to: string): number {
  let beforePrevious: number[] = [];
  let previous = Array.from({ length: to.length + 1 }, (_, column) => column);
  for (let row = 1; row <= from.length; row++) {
    const current = [row];
    for (let column = 1; column <= to.length; column++) {
      const changed = from[row - 1] === to[column - 1] ? 0 : 1;
      let cost = Math.min(previous[column]! + 1, current[column - 1]! + 1, previous[column - 1]! + changed);
      const swapped = row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      if (swapped) cost = Math.min(cost, beforePrevious[column - 2]! + 1);
      current.push(cost);
    }
    beforePrevious = previous;
    previous = current;
  }
  return previous[to.length]!;
}
