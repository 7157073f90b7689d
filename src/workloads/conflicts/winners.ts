/**
 * Which changes of a key may win. A change may, unless an acknowledged one has *replaced* it.
 *
 * A change is *based on* what its replica had last acknowledged or returned. It replaces that, unless a fault may have made the replica
 * forget, or it has a *rival*: a change with another base that is still open. A change is closed once another is based on it, or once it
 * is acknowledged and its replica has shown the winner. While a rival is open, a store may attach a change to either branch.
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
    : unrivalled(earlier, winner).filter(
        ({ known, newer }) => newer.return < final.call && !rule.mayHaveForgotten(known, newer),
      );
  // A read shows which change had arrived only if no other explains it.
  const only = sources.length === 1 && !isAbsent ? sources[0] : undefined;
  const replaced = new Map<Operation, Replacement>();
  for (const { known, newer } of candidates) {
    const old = known.f === 'read' ? only : known;
    if (old && old.call < known.return && !replaced.has(old)) replaced.set(old, { old, known, newer });
  }
  return replaced.size === sources.length ? [...replaced.values()] : [];
}

interface BasedChange {
  readonly change: Operation;
  /** The last operation of its replica. If that read what the replica had just changed, that change. */
  readonly base: Operation | undefined;
  /** When its replica next showed the winner. */
  readonly outvotedAt: number;
}

/** The changes that are based on the winner and have no rival. */
function unrivalled(
  operations: readonly Operation[],
  winner: State,
): readonly { readonly known: Operation; readonly newer: Operation }[] {
  const lanes = [...groupBy(operations, replicaName).values()];
  const changes = lanes
    .flatMap(lane => basedChanges(lane, winner))
    .toSorted((one, other) => one.change.id - other.change.id);
  const byBase = groupBy(changes, ({ base }) => base && stateOf(base));
  // A key is also absent before its first write, so a read of nothing does not show that the delete had arrived.
  const followsWinner = (base?: Operation): boolean =>
    base !== undefined && stateOf(base) === winner && (base.f !== 'read' || winner !== valueKey(null));
  const others = changes.filter(({ change, base }) => stateOf(change) !== winner && !followsWinner(base));
  let latest = -1;
  const openUntil = others.map(({ change, outvotedAt }) => {
    const heirs = byBase.get(stateOf(change)) ?? [];
    const heir = heirs[countWhile(heirs.length, at => present(heirs[at]).change.call <= change.call)];
    latest = Math.max(latest, Math.min(outvotedAt, heir?.change.call ?? Infinity));
    return latest;
  });
  return (byBase.get(winner) ?? []).flatMap(({ change, base }) => {
    const begun = countWhile(others.length, at => present(others[at]).change.call < change.return);
    return (openUntil[begun - 1] ?? -1) > change.call ? [] : [{ known: present(base), newer: change }];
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
  const winning = ended.filter(operation => stateOf(operation) === winner);
  const endedBefore = (list: readonly Operation[], index: number): number =>
    countWhile(list.length, at => present(list[at]).return < index);
  return lane.filter(isChange).map(change => ({
    change,
    base: bases[endedBefore(ended, change.call) - 1],
    outvotedAt: winning[endedBefore(winning, change.return)]?.return ?? Infinity,
  }));
}
