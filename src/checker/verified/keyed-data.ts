/**
 * Evidence of durability in registers and transactions, whatever level they were checked against.
 */
import { canonicalJson } from '../../base/canonical-json.ts';
import { addTo } from '../../base/group-by.ts';
import type { Key } from '../../base/names.ts';
import { isTransaction } from '../../history/access.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { lastAnswers } from '../convergence/final-reads.ts';
import { valuesReadBack } from './read-back.ts';
import type { Verified } from './verified.ts';

type Item = readonly [key: Key | null, value: unknown];

/** `initial`: what a key holds before any write. Reading it proves nothing. */
export function keyedDataReadBack(history: History, initial: unknown = null): readonly Verified[] {
  if (endsOutdated(history)) return [];
  const unwritten = new Set([canonicalJson(null), canonicalJson(initial)]);
  return valuesReadBack(history, {
    written: operation => written(operation).filter(([, value = null]) => !unwritten.has(canonicalJson(value))),
    shown,
  });
}

function written({ f, key, input }: Operation): readonly Item[] {
  if (f === 'write' || f === 'put') return [[key, input]];
  if (f === 'cas' && Array.isArray(input)) return [[key, input[1]]];
  if (f !== 'txn' || !isTransaction(input)) return [];
  return input.filter(([verb]) => verb === 'w' || verb === 'append').map(([, own, value]) => [own, value]);
}

function shown({ f, key, output = null }: Operation): readonly Item[] {
  if (f === 'read' || f === 'get') return [[key, output]];
  if (f !== 'txn' || !isTransaction(output)) return [];
  const reads = output.filter(([verb]) => verb === 'r');
  return reads.flatMap(([, own, found = null]) => [found].flat().map((value): Item => [own, value]));
}

/**
 * Weak levels let a transaction read an old state for ever. If a final read does, a write may be lost, and the history is no evidence
 * of durability.
 */
function endsOutdated(history: History): boolean {
  const writes = new Map<Key | null, { readonly operation: Operation; readonly value: unknown }[]>();
  for (const operation of history.operations) {
    if (operation.f !== 'txn' || operation.outcome === 'fail') continue;
    for (const [key, value] of written(operation)) addTo(writes, key, { operation, value });
  }
  return lastAnswers(history, ({ f }) => f === 'txn').some(read => {
    const newestByKey = new Map(shown(read));
    return [...newestByKey].some(([key, found]) => {
      const own = writes.get(key) ?? [];
      const since = own.findLast(({ value }) => value === found)?.operation.return ?? -1;
      return own.some(({ operation }) => operation.call > since && operation.return < read.call);
    });
  });
}
