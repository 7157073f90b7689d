/**
 * Which changes of a key may win. A change may, unless an acknowledged one has *replaced* it.
 *
 * A change is *based on* what its replica had last acknowledged or returned, and replaces that, unless a fault may have made the replica
 * forget. But a store such as CouchDB may attach a write to the branch of an open *rival*, a change with another base. Such a write
 * replaces its base only if its replica returned it. A rival is open until a change is based on it, or its replica shows the winner.
 *
 *     n1   write 1 |---|   write 2 |---|                           write 4 |---|
 *     n2                                  write 3 |---|
 *
 * Here 2 replaces 1. But 3 is a rival of 4, so 2, 3 or 4 may win.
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
  readonly ignoresRivals?: boolean;
  /** Whether the replica may have lost what `known` shows before it made the change. */
  readonly mayHaveForgotten: (known: Operation, change: Operation) => boolean;
}

type State = string | number;

/** What a change leaves in its key, or a read found there. */
export function stateOf({ f, input = null, output = null }: Operation): State {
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
  const earlier = operations.filter(each => each.outcome !== 'fail' && each.call < final.call);
  const last = earlier.findLast(each => isChange(each) && each.return < final.call);
  if (!last) return [];
  if (sources.length === 0) return isAbsent ? [{ old: null, known: null, newer: last }] : [];

  const candidates = rule.isByTime
    ? earlier.filter(each => each.return < last.call && stateOf(each) === winner).map(known => ({ known, newer: last }))
    : unrivalled(earlier, winner, rule).filter(
        ({ known, newer }) => newer.return < final.call && !rule.mayHaveForgotten(known, newer),
      );
  const firstValues = new Map<string, number>();
  for (const each of isAbsent ? earlier : []) {
    const replica = replicaName(each);
    if (stateOf(each) !== winner) firstValues.set(replica, Math.min(each.return, firstValues.get(replica) ?? Infinity));
  }
  // A read shows which change had arrived only if no other explains it. A key is also absent before its first write.
  const sourceOf = (read: Operation): Operation | undefined => {
    const [first, second] = [present(sources[0]), sources[1]];
    if (first.call > read.return || (second && second.call < read.return)) return undefined;
    const followsDelete = Math.max(first.return, firstValues.get(replicaName(read)) ?? Infinity) < read.call;
    return !isAbsent || followsDelete ? first : undefined;
  };
  const replaced = new Map<Operation, Replacement>();
  for (const { known, newer } of candidates) {
    const old = known.f === 'read' ? sourceOf(known) : known;
    if (old && !replaced.has(old)) replaced.set(old, { old, known, newer });
  }
  return replaced.size === sources.length ? [...replaced.values()] : [];
}

interface BasedChange {
  readonly change: Operation;
  /** The last operation of its replica. If that read what the replica had just changed, that change. */
  readonly base: Operation | undefined;
  /** When its replica next showed the winner. */
  readonly outvotedAt: number;
  readonly isReadBack: boolean;
}

/** The changes that are based on the winner and that no rival excuses. */
function unrivalled(
  operations: readonly Operation[],
  winner: State,
  { ignoresRivals }: WinnerRule,
): readonly { readonly known: Operation; readonly newer: Operation }[] {
  const lanes = [...groupBy(operations, replicaName).values()];
  const changes = lanes
    .flatMap(lane => basedChanges(lane, winner))
    .toSorted((one, other) => one.change.id - other.change.id);
  const byBase = groupBy(changes, ({ base }) => base && stateOf(base));
  const others = changes.filter(
    ({ change, base }) => stateOf(change) !== winner && !(base && stateOf(base) === winner),
  );
  let latest = -1;
  const openUntil = others.map(({ change, outvotedAt }) => {
    const heirs = byBase.get(stateOf(change)) ?? [];
    const heir = heirs[countWhile(heirs.length, at => present(heirs[at]).change.call <= change.call)];
    latest = Math.max(latest, Math.min(outvotedAt, heir?.change.call ?? Infinity));
    return latest;
  });
  return (byBase.get(winner) ?? []).flatMap(({ change, base, isReadBack }) => {
    const begun = countWhile(others.length, at => present(others[at]).change.call < change.return);
    const isExcused = change.f === 'write' && !isReadBack && (openUntil[begun - 1] ?? -1) > change.call;
    return isExcused && !ignoresRivals ? [] : [{ known: present(base), newer: change }];
  });
}

/** `lane`: the operations of one replica. */
function basedChanges(lane: readonly Operation[], winner: State): readonly BasedChange[] {
  const ended = lane.filter(({ outcome }) => outcome === 'ok').toSorted((one, other) => one.return - other.return);
  const bases: Operation[] = [];
  for (const operation of ended) {
    const held = bases.at(-1);
    const confirms = held && held.f !== 'read' && operation.f === 'read' && stateOf(held) === stateOf(operation);
    bases.push(confirms ? held : operation);
  }
  const lastReads = new Map(ended.filter(({ f }) => f === 'read').map(read => [stateOf(read), read.return]));
  const winning = ended.filter(operation => stateOf(operation) === winner);
  const endedBefore = (list: readonly Operation[], index: number): number =>
    countWhile(list.length, at => present(list[at]).return < index);
  return lane.filter(isChange).map(change => ({
    change,
    base: bases[endedBefore(ended, change.call) - 1],
    outvotedAt:
      winning[endedBefore(winning, change.outcome === 'ok' ? change.return : change.call)]?.return ?? Infinity,
    isReadBack: (lastReads.get(stateOf(change)) ?? -1) > change.return,
  }));
}
