/**
 * Which changes of a key may win. A change may, unless an acknowledged one has *replaced* it.
 *
 * Without a claimed rule, a change replaces what its replica is known to have held: a value that the replica had acknowledged or
 * returned, unless it has returned another since, or a fault may have made it forget. All other changes are rivals, whichever came first.
 *
 *     n1   write 1 |---|                          write 3 |---|     replaces 1
 *     n2                read -> null |---|  write 2 |---|           replaces nothing, so 2 or 3 may win
 *
 * Under last-write-wins, a change replaces every one that had been acknowledged or returned anywhere before it began.
 */
import { present } from '../../base/assert.ts';
import { countWhile } from '../../base/bisect.ts';
import { groupBy } from '../../base/group-by.ts';
import { replicaName } from '../../checker/convergence/imported-reads.ts';
import type { Operation } from '../../history/operation.ts';
import { valueKey } from '../../model/value.ts';

export interface Replacement {
  /** Null for the absence of the key before its first write. */
  readonly old: Operation | null;
  /** Shows that `old` had arrived: itself, or a read. */
  readonly known: Operation | null;
  readonly newer: Operation;
}

export interface WinnerRule {
  readonly isByTime: boolean;
  /** Whether the replica may have lost what `known` shows before it made the change. */
  readonly mayHaveForgotten: (known: Operation, change: Operation) => boolean;
}

/** What a change leaves in its key, or a read found there. */
export function stateOf({ f, input = null, output = null }: Operation): string | number {
  return valueKey(f === 'delete' ? null : f === 'read' ? output : input);
}

export function isChange({ f, outcome }: Operation): boolean {
  return f !== 'read' && outcome !== 'fail';
}

/** `operations`: those of one key. Returns what replaced each source of the value that `final` read; nothing if one of them may win. */
export function replacementsOf(
  final: Operation,
  operations: readonly Operation[],
  rule: WinnerRule,
): readonly Replacement[] {
  const winner = stateOf(final);
  const isAbsent = winner === valueKey(null);
  const sources = operations.filter(each => isChange(each) && stateOf(each) === winner && each.call < final.return);
  const earlier = operations.filter(each => each.outcome === 'ok' && each.return < final.call);
  const laneOf = rule.isByTime ? (): string => '' : replicaName;
  const lanes = new Map(Array.from(groupBy(earlier, laneOf), ([name, own]) => [name, successorsIn(own, winner)]));
  // A read shows which change had arrived only if no other explains it.
  const sightings =
    sources.length === 1 && !isAbsent ? earlier.filter(each => each.f === 'read' && stateOf(each) === winner) : [];

  const replacementOf = (old: Operation): Replacement | null => {
    for (const known of [old, ...sightings.filter(read => read.return > old.call)]) {
      const { change, otherReadAt } = lanes.get(laneOf(known))?.(known) ?? noSuccessors;
      if (change && (rule.isByTime || (change.call < otherReadAt && !rule.mayHaveForgotten(known, change))))
        return { old, known, newer: change };
    }
    return null;
  };
  const replacements = sources.flatMap(old => replacementOf(old) ?? []);
  if (replacements.length < sources.length) return [];
  const write = earlier.findLast(isChange);
  return isAbsent && sources.length === 0 && write ? [{ old: null, known: null, newer: write }] : replacements;
}

interface Successors {
  readonly change: Operation | null;
  /** When a read first returned something else than the winner. */
  readonly otherReadAt: number;
}

const noSuccessors: Successors = { change: null, otherReadAt: Infinity };

/** The returned function looks at the operations that began after its argument had returned. */
function successorsIn(lane: readonly Operation[], winner: string | number): (known: Operation) => Successors {
  let later = noSuccessors;
  const backwards = lane.toReversed().map(operation => {
    if (operation.f !== 'read') later = { ...later, change: operation };
    else if (stateOf(operation) !== winner)
      later = { ...later, otherReadAt: Math.min(later.otherReadAt, operation.return) };
    return later;
  });
  const forwards = backwards.toReversed();
  return known => forwards[countWhile(lane.length, at => present(lane[at]).call < known.return)] ?? noSuccessors;
}
