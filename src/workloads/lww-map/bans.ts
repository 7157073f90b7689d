/**
 * Derives *bans* from the operations on one key of a map. A ban is a value that a node must not return any more, because the
 * node knew the value, and has acknowledged a later change of the key.
 */
import { present } from '../../base/assert.ts';
import { countWhile } from '../../base/bisect.ts';
import { addTo } from '../../base/group-by.ts';
import type { Key, NodeName } from '../../base/names.ts';
import type { Interner } from '../../history/json/intern.ts';
import type { Operation } from '../../history/operation.ts';
import type { Span } from '../shared/forgetting.ts';

/** The operations on one key. Values are replaced by numbers, which are equal where the values are. */
export interface Register {
  readonly key: Key;
  /** Puts that may have taken effect, by value. */
  readonly puts: ReadonlyMap<number, readonly Operation[]>;
  readonly failed: ReadonlyMap<number, Operation>;
  /** Removes that may have taken effect. */
  readonly removes: readonly Operation[];
  /** Gets that returned a value, in order of invocation. */
  readonly gets: readonly ValuedOperation[];
  /** Acknowledged puts and removes by node. */
  readonly changes: ReadonlyMap<NodeName, Changes>;
}

export interface ValuedOperation {
  readonly operation: Operation;
  readonly value: number;
}

interface Changes {
  /** In order of invocation. The value of a remove is null. */
  readonly list: readonly { readonly operation: Operation; readonly value: number | null }[];
  /** For each change, the one that returned first among itself and all later ones. */
  readonly earliest: readonly Operation[];
}

/** No get at `node` that begins after `newer` has returned may return `value`. */
export interface Ban extends Knowledge {
  readonly value: number;
  readonly newer: Operation;
}

interface Knowledge {
  readonly node: NodeName;
  /** The operation that shows that the node knew the value. */
  readonly known: Operation;
  /** From this index on, the node may have forgotten the value. */
  readonly until: number;
}

export function observeRegister(key: Key, operations: Iterable<Operation>, table: Interner<unknown>): Register {
  const puts = new Map<number, Operation[]>();
  const failed = new Map<number, Operation>();
  const removes: Operation[] = [];
  const gets: ValuedOperation[] = [];
  const changes = new Map<NodeName, { operation: Operation; value: number | null }[]>();
  for (const operation of operations) {
    const { f, outcome } = operation;
    if (f === 'get' && outcome === 'ok' && (operation.output ?? null) !== null) {
      gets.push({ operation, value: table.id(operation.output, true) });
    }
    if (f !== 'put' && f !== 'remove') continue;
    if (f === 'remove' && outcome !== 'fail') removes.push(operation);
    const value = f === 'put' ? table.id(operation.input, true) : null;
    if (value !== null && outcome === 'fail') failed.set(value, operation);
    else if (value !== null) addTo(puts, value, operation);
    if (outcome === 'ok' && operation.node !== null) addTo(changes, operation.node, { operation, value });
  }
  const withEarliest = [...changes].map(([node, list]) => [node, { list, earliest: earliestReturns(list) }] as const);
  return { key, puts, failed, removes, gets, changes: new Map(withEarliest) };
}

/** Null when the value may have been put several times, because then it may have come back with the second put. */
export function putOnce(register: Register, value: number): Operation | null {
  const puts = register.puts.get(value) ?? [];
  return puts.length === 1 ? (puts[0] ?? null) : null;
}

/** When a node may have forgotten what it held there. */
export type ForgettingOf = (node: NodeName, heldIn: 'memory' | 'disk') => readonly Span[];

/** Returns the ban that begins first for each node and value. */
export function bansOf(register: Register, forgettingOf: ForgettingOf): readonly Ban[] {
  const bans = new Map<string, Ban>();
  const know = (node: NodeName, value: number, known: Operation): void => {
    const until = forgottenFrom(known, forgettingOf(node, known.f === 'put' ? 'disk' : 'memory'));
    const knowledge = { node, known, until };
    const newer = firstOverwrite(register, knowledge);
    if (newer === null) return;
    const name = `${value} ${node}`;
    const before = bans.get(name);
    if (before === undefined || newer.return < before.newer.return) bans.set(name, { ...knowledge, value, newer });
  };
  for (const { operation, value } of register.gets) {
    const put = putOnce(register, value);
    if (operation.node !== null && put !== null && put.call < operation.return) know(operation.node, value, operation);
  }
  for (const [node, { list }] of register.changes) {
    for (const { operation, value } of list) {
      if (value !== null && putOnce(register, value) !== null) know(node, value, operation);
    }
  }
  return [...bans.values()];
}

function earliestReturns(list: readonly { readonly operation: Operation }[]): readonly Operation[] {
  const earliest = list.map(({ operation }) => operation);
  for (let at = earliest.length - 2; at >= 0; at--) {
    if (earliest[at + 1]!.return < earliest[at]!.return) earliest[at] = earliest[at + 1]!;
  }
  return earliest;
}

/** The begin of the first span that ends after the node was asked. */
export function forgottenFrom(known: Operation, spans: readonly Span[]): number {
  const next = countWhile(spans.length, index => present(spans[index]).end < known.call);
  return spans[next]?.begin ?? Number.POSITIVE_INFINITY;
}

/** The first acknowledged change among those that began after the node knew the value. */
function firstOverwrite({ changes }: Register, { node, known, until }: Knowledge): Operation | null {
  const made = changes.get(node);
  if (made === undefined) return null;
  const { list, earliest } = made;
  const newer = earliest[countWhile(list.length, index => present(list[index]).operation.call <= known.return)];
  return newer !== undefined && newer.return < until ? newer : null;
}

/** The last change that the get should have shown. */
export function lastOverwrite({ changes }: Register, { node, newer, until }: Ban, get: Operation): Operation {
  const list = changes.get(node)?.list ?? [];
  const begun = countWhile(list.length, at => present(list[at]).operation.call < get.call);
  for (let index = begun - 1; index >= 0; index--) {
    const { operation } = present(list[index]);
    if (operation === newer || operation.return < Math.min(get.call, until)) return operation;
  }
  return newer;
}
