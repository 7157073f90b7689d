/** Makes another tool's final reads comparable. Unlike ours, they may lack a node, or read several keys at once. */
import { canonicalJson } from '../../base/canonical-json.ts';
import type { Key } from '../../base/names.ts';
import { isTransaction } from '../../history/access.ts';
import type { Operation } from '../../history/operation.ts';

/** Jepsen records no nodes, but binds each process to one. */
export function replicaName({ node, process }: Pick<Operation, 'node' | 'process'>): string {
  return node ?? `process ${process}`;
}

/** One operation for each subject that the read covers. They all have its id. */
export function importedQuestions(original: Operation): readonly Operation[] {
  const read = { ...original, node: replicaName(original) };
  const { key, input = null, output = null } = read;
  if (onlyReads(input)) {
    const accesses = onlyReads(output) ? output : input;
    return accesses.map(([, own, value = null]) => ({ ...read, f: 'read', key: own, output: value }));
  }
  // A read of all keys may list them in any order, and omit the empty ones.
  if (onlyReads(output)) {
    const entries = output.flatMap(([, own, value = null]) => (value === null ? [] : [[own, value] as const]));
    return [{ ...read, output: Object.fromEntries(entries) }];
  }
  const namesSubject = key === null && input !== null && canonicalJson(input) !== canonicalJson(output);
  if (!namesSubject) return [read];
  return [{ ...read, key: typeof input === 'string' || typeof input === 'number' ? input : canonicalJson(input) }];
}

function onlyReads(value: unknown): value is readonly (readonly [string, Key, unknown])[] {
  return isTransaction(value) && value.every(([verb]) => verb === 'r');
}
