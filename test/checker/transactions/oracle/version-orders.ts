/**
 * Adya's levels by their definitions, for lists: it tries every order of versions that fits the reads, and looks for cycles in the
 * dependencies that follow from it.
 */
import type { Level, OrderedLevel } from '../../../../src/checker/transactions/levels.ts';
import type { SmallTransaction } from '../small.ts';
import { isBefore, orders, somePossible } from './worlds.ts';

/** An append, as a version of its key. */
export interface Version {
  readonly writer: SmallTransaction;
  /** Which of the accesses of its transaction it is. */
  readonly at: number;
  readonly value: number;
}

interface Chain {
  readonly key: string;
  readonly versions: readonly Version[];
}

/** Those of the fifteen levels that hold. */
export function levelsByVersionOrders(transactions: readonly SmallTransaction[]): ReadonlySet<Level> {
  const levels = new Set<Level>();
  const keys = [...new Set(transactions.flatMap(({ accesses }) => accesses.map(({ key }) => key)))];
  const isRolledBack = (key: string, value: number): boolean =>
    transactions.some(
      ({ outcome, accesses }) =>
        outcome === 'fail' && accesses.some(each => each.f === 'write' && each.key === key && each.value === value),
    );
  const isDirty = transactions.some(({ accesses }) =>
    accesses.some(each => each.f === 'read' && each.found?.some(value => isRolledBack(each.key, value))),
  );
  // What was rolled back may be seen for a while, and is not in the order of versions.
  const lasting = transactions.map(transaction => ({
    ...transaction,
    accesses: transaction.accesses.map(each =>
      each.f === 'read' && each.found
        ? { ...each, found: each.found.filter(value => !isRolledBack(each.key, value)) }
        : each,
    ),
  }));
  somePossible(lasting, committed => {
    const choices = keys.map(key => chainsOf(key, committed));
    for (const chains of product(choices)) {
      const found = dependenciesOf(committed, chains);
      const dependencies = { ...found, isDirty: found.isDirty || isDirty };
      for (const order of orders) {
        const before = relation(committed, (one, other) => isBefore[order](one, other));
        for (const level of levelsThatHold(dependencies, before)) levels.add(`${order}${level}`);
      }
    }
    return false;
  });
  return levels;
}

/** Every order of the versions of a key that contains all that was read, and in which every transaction sees itself. */
function chainsOf(key: string, committed: readonly SmallTransaction[]): readonly Chain[] {
  const versions = committed.flatMap(writer =>
    writer.accesses.flatMap((access, at): readonly Version[] =>
      access.f === 'write' && access.key === key ? [{ writer, at, value: access.value }] : [],
    ),
  );
  const reads = committed.flatMap(({ accesses }) =>
    accesses.flatMap(access => (access.f === 'read' && access.key === key && access.found ? [access.found] : [])),
  );
  const longest = reads.reduce((one, other) => (other.length > one.length ? other : one), []);
  if (reads.some(found => found.some((value, at) => value !== longest[at]))) return [];
  const seen = longest.map(value => versions.find(each => each.value === value));
  if (new Set(seen).size < seen.length || seen.includes(undefined)) return [];
  const unseen = versions.filter(version => !seen.includes(version));
  return interleavings(unseen)
    .map(rest => ({ key, versions: [...(seen as readonly Version[]), ...rest] }))
    .filter(chain => committed.every(transaction => seesItself(transaction, chain)));
}

/** Every order in which the versions of each writer keep their own order. */
function interleavings(versions: readonly Version[]): readonly (readonly Version[])[] {
  if (versions.length === 0) return [[]];
  return versions.flatMap((one, at) =>
    versions[at - 1]?.writer === one.writer ? [] : interleavings(versions.toSpliced(at, 1)).map(rest => [one, ...rest]),
  );
}

function seesItself(transaction: SmallTransaction, { key, versions }: Chain): boolean {
  let [own, longest] = [0, 0];
  return transaction.accesses.every((access, at) => {
    if (access.key !== key) return true;
    if (access.f === 'read') {
      if (!access.found) return true;
      longest = Math.max(longest, access.found.length);
      return access.found.length >= own;
    }
    const place = versions.findIndex(({ writer, at: other }) => writer === transaction && other === at);
    const fits = place >= own && place >= longest;
    own = place + 1;
    return fits;
  });
}

interface Dependencies {
  readonly ww: Relation;
  readonly wr: Relation;
  readonly rw: Relation;
  /** Whether something was read that was rolled back, or replaced by its own transaction. */
  readonly isDirty: boolean;
}

export function dependenciesOf(committed: readonly SmallTransaction[], chains: readonly Chain[]): Dependencies {
  const [ww, wr, rw] = [new Set<string>(), new Set<string>(), new Set<string>()];
  let isDirty = false;
  const name = (one: SmallTransaction, other: SmallTransaction): string =>
    `${committed.indexOf(one)} ${committed.indexOf(other)}`;
  for (const { key, versions } of chains) {
    const lasting = versions.filter(({ writer }) => committed.includes(writer));
    lasting.forEach(({ writer }, at) => {
      for (const later of lasting.slice(at + 1)) ww.add(name(writer, later.writer));
    });
    for (const reader of committed) {
      for (const access of reader.accesses) {
        if (access.f !== 'read' || access.key !== key || !access.found) continue;
        const { length } = access.found;
        const last = versions[length - 1];
        isDirty ||= versions.slice(0, length).some(({ writer }) => !committed.includes(writer));
        // What else it saw, it had already built upon.
        if (last?.writer === reader) continue;
        isDirty ||= versions.slice(length).some(({ writer }) => writer === last?.writer);
        if (last) wr.add(name(last.writer, reader));
        const next = versions.slice(length).find(({ writer }) => committed.includes(writer));
        if (next) rw.add(name(reader, next.writer));
      }
    }
  }
  const of = (pairs: ReadonlySet<string>): Relation =>
    relation(committed, (one, other) => one !== other && pairs.has(name(one, other)));
  return { ww: of(ww), wr: of(wr), rw: of(rw), isDirty };
}

export function levelsThatHold({ ww, wr, rw, isDirty }: Dependencies, before: Relation): readonly OrderedLevel[] {
  const levels: OrderedLevel[] = [];
  if (!isCyclic(closure(union(ww, before)))) levels.push('read-uncommitted');
  const committed = closure(union(ww, wr, before));
  if (isDirty || isCyclic(committed)) return levels;
  levels.push('read-committed');
  const once = compose(committed, rw);
  if (!isCyclic(once)) levels.push('consistent-view');
  if (!isCyclic(closure(union(committed, once)))) levels.push('snapshot-isolation');
  if (!isCyclic(closure(union(committed, rw)))) levels.push('serializable');
  return levels;
}

/** For each transaction, those that it is related to, as bits. */
type Relation = readonly number[];

export function relation(
  those: readonly SmallTransaction[],
  isRelated: (one: SmallTransaction, other: SmallTransaction) => boolean,
): Relation {
  return those.map(one => those.reduce((bits, other, at) => (isRelated(one, other) ? bits | (1 << at) : bits), 0));
}

function union(...relations: readonly Relation[]): Relation {
  return relations[0]!.map((_, at) => relations.reduce((bits, each) => bits | each[at]!, 0));
}

function compose(first: Relation, second: Relation): Relation {
  return first.map(bits => second.reduce((all, each, at) => (((bits >> at) & 1) === 1 ? all | each : all), 0));
}

function closure(one: Relation): Relation {
  const all = [...one];
  for (let middle = 0; middle < all.length; middle++) {
    for (let at = 0; at < all.length; at++) if (((all[at]! >> middle) & 1) === 1) all[at]! |= all[middle]!;
  }
  return all;
}

function isCyclic(closed: Relation): boolean {
  return closed.some((bits, at) => ((bits >> at) & 1) === 1);
}

export function permutations<T>(all: readonly T[]): readonly (readonly T[])[] {
  if (all.length === 0) return [[]];
  return all.flatMap((one, at) => permutations(all.toSpliced(at, 1)).map(rest => [one, ...rest]));
}

export function product<T>(choices: readonly (readonly T[])[]): readonly (readonly T[])[] {
  return choices.reduce<readonly (readonly T[])[]>(
    (all, options) => all.flatMap(done => options.map(option => [...done, option])),
    [[]],
  );
}
