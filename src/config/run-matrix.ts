/**
 * The matrix of a run configuration: several values for some of the choices, and a case for each combination.
 *
 *     matrix:
 *       system: [etcd, consul]
 *       fault: [kill-one, [partition-primary, pause-one]]
 */
import { isJsonObject, mapValues } from '../base/json-object.ts';
import type { FileContext } from './file-context.ts';
import { misplacedInvocationKey } from './invocation-keys.ts';
import { override, type RunRequest } from './request.ts';
import type { RunCase } from './run-cases.ts';
import { choicesOf, type RunChoices, runKeySchemas } from './run-keys.ts';
import { read } from './schema/read.ts';
import { block, keysOnly, list, nonEmpty } from './schema/schema.ts';
import { elementsOf, entriesWithValue, type Field, invalidValue } from './yaml/field.ts';

/** A matrix as a program may write it. */
export type MatrixChoices = { readonly [K in keyof RunChoices]: readonly RunChoices[K][] };

export const matrixSchema = block(
  mapValues(runKeySchemas, value => nonEmpty(list(value), 'has no value')),
  { misplaced: misplacedInvocationKey },
);

const mostCases = 1_000;

/** The cases are named by their values: `etcd/kill-one`. */
export function matrixOf(field: Field, common: RunRequest, context: FileContext): readonly RunCase[] {
  read(keysOnly(Object.keys(runKeySchemas)), field);
  const members = entriesWithValue(field);
  if (members.size === 0) throw invalidValue(field, 'is empty', 'fault: [kill-one, pause-one]');
  let combinations: readonly ReadonlyMap<string, Field>[] = [new Map()];
  for (const [key, member] of members) {
    const values = elementsOf(member);
    combinations = combinations.flatMap(chosen => values.map(value => new Map([...chosen, [key, value]])));
    if (combinations.length > mostCases) throw invalidValue(field, `has more than ${mostCases} combinations`);
  }
  const cases = combinations.map(chosen => ({
    name: Array.from(chosen, ([key, { value }]) => wordsFor(key, value)).join('/'),
    request: override(common, choicesOf(chosen, context)),
    expect: null,
    sameHistoryAs: null,
  }));
  const twice = cases.find((each, at) => cases.findIndex(({ name }) => name === each.name) < at);
  if (twice) throw invalidValue(field, `has the combination ${twice.name} twice`);
  return cases;
}

/** `kill-one+pause-one`, `reads=serializable`, `nodes=3` */
function wordsFor(key: string, value: unknown): string {
  if (Array.isArray(value)) return value.map(each => wordsFor(key, each)).join('+') || `no-${key}`;
  if (!isJsonObject(value)) return typeof value === 'string' ? value : `${key}=${JSON.stringify(value)}`;
  const name = key === 'settings' ? undefined : (value['name'] ?? value['image'] ?? value['compose'] ?? value['build']);
  if (typeof name === 'string') return name;
  const entries = Object.entries(value).map(([setting, each]) => `${setting}=${String(each)}`);
  return entries.join(',') || `no-${key}`;
}
