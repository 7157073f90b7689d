/**
 * The choices that a run configuration can make, by their keys; a case and a profile can make the same.
 *
 * The table is the only list of them. It says how a key is read, what a program may write in its place (`RunChoices`), and what
 * an editor is told (`docs/ordeal.schema.json`).
 */
import type { Place } from '../base/errors.ts';
import { isImportable } from '../base/imports.ts';
import { isJsonObject } from '../base/json-object.ts';
import type { Checker } from '../checker/checker.ts';
import type { FaultKind } from '../fault/fault.ts';
import type { Workload } from '../generator/workload.ts';
import { livenessModes } from '../history/liveness.ts';
import { networkKinds } from '../runtime/docker/spec.ts';
import { topologyNames } from '../system/maelstrom/topology.ts';
import type { System } from '../system/system.ts';
import { claims, tuning } from './claims.ts';
import { type DescribedInput, describedKeys, describedOf } from './described/described.ts';
import {
  type FileContext,
  type Form,
  nameOrPath,
  objectSchema,
  own,
  path,
  some,
  text,
  textOrNumber,
  wholeNumber,
  word,
  yesOrNo,
} from './forms.ts';
import type { RunRequest } from './request.ts';
import { entriesOf, invalidValue, type Members, placeOf, textOf } from './yaml/field.ts';

interface Key<Input> extends Form<Input, Partial<RunRequest>> {
  /** The members of a request that it may set. */
  readonly sets: readonly (keyof RunRequest)[];
}

function choice<K extends keyof RunRequest, Input>(
  name: K,
  { read, schema }: Form<Input, NonNullable<RunRequest[K]>>,
): Key<Input> {
  return { sets: [name], read: (field, context) => ({ [name]: read(field, context) }), schema };
}

const namedSystem = own<System>('system');
const system: Key<string | System | DescribedInput> = {
  sets: ['system', 'described'],
  read: (field, context) =>
    isJsonObject(field.value) && !isImportable('system', field.value)
      ? { described: describedOf(field, context) }
      : { system: namedSystem.read(field, context) },
  schema: {
    description:
      'a built-in system (ordeal list systems), a module that exports one, or a custom system defined by image, build or compose',
    anyOf: [namedSystem.schema, objectSchema(Object.fromEntries(describedKeys.map(key => [key, {}])))],
  },
};

const settings: Form<Readonly<Record<string, string | number | boolean>>, Readonly<Record<string, string>>> = {
  read: field => Object.fromEntries([...entriesOf(field)].map(([key, value]) => [key, textOf(value)])),
  schema: {
    description: 'settings of the system (ordeal list systems)',
    type: 'object',
    additionalProperties: { type: ['string', 'number', 'boolean'] },
  },
};

const faults = some(own<FaultKind>('fault'));

/** Says what to write to somebody who has written a map. */
function notMap<Input, Output>(form: Form<Input, Output>, example: string): Form<Input, Output> {
  return {
    schema: form.schema,
    read(field, context) {
      if (isJsonObject(field.value)) throw invalidValue(field, 'must be a string, not a map', example);
      return form.read(field, context);
    },
  };
}

const keys = {
  system,
  settings: choice('settings', settings),
  bin: choice('bin', text),
  bug: choice('bug', some(text)),
  workload: choice('workload', own<Workload>('workload')),
  checker: choice('checkers', some(own<Checker>('checker'))),
  fault: choice('faults', {
    ...faults,
    schema: { description: 'modules that export custom faults for use in a nemesis', ...faults.schema },
  }),
  nemesis: choice('nemesis', some(notMap(nameOrPath, 'partition-primary, or the path of a custom nemesis file'))),
  slower: choice('slower', wholeNumber({ low: 1, high: 1_000 })),
  overlap: choice('overlap', {
    ...yesOrNo,
    schema: {
      description: 'whether faults may be active at the same time (default: as the nemeses specify)',
      ...yesOrNo.schema,
    },
  }),
  nodes: choice('nodes', wholeNumber({ low: 1, high: 99 })),
  'time-limit': choice('timeLimit', text),
  rate: choice('rate', wholeNumber({ low: 0, high: 1_000_000 })),
  concurrency: choice('concurrency', textOrNumber),
  timeout: choice('timeout', text),
  latency: choice('latency', text),
  'converge-within': choice('convergeWithin', text),
  liveness: choice('liveness', word(livenessModes)),
  thresholds: choice('thresholds', some(notMap(text, "['recovery < 15s', 'latency_p99 < 2s']"))),
  quarantine: choice('quarantine', path),
  claims: choice('claims', claims),
  tuning: choice('tuning', tuning),
  seed: choice('seed', textOrNumber),
  attach: choice('attach', text),
  network: choice('network', word(networkKinds)),
  topology: choice('topology', word(topologyNames)),
  consistency: choice('consistency', {
    read: text.read,
    schema: {
      description:
        'consistency levels, such as sequential or snapshot-isolation; at least one must hold (ordeal list consistencies)',
      type: 'string',
    },
  }),
};

/** What a program may write for each key. */
export type RunChoices = {
  readonly [K in keyof typeof keys]?: (typeof keys)[K] extends Key<infer Input> ? Input : never;
};

export const runKeys: ReadonlyMap<string, Key<unknown>> = new Map(Object.entries(keys));

/** In a JSON Schema: the definition of each key, and a reference to it. */
export const runKeyDefinitions = Object.fromEntries(Array.from(runKeys, ([key, { schema }]) => [key, schema]));
export const runKeySchemas = Object.fromEntries(
  Array.from(runKeys, ([key]) => [key, { $ref: `#/definitions/${key}` }]),
);

/** Reads the members that are choices about the run, and remembers where each of them was made. */
export function choicesOf(members: Members, context: FileContext): RunRequest {
  const places: Record<string, Place> = {};
  let request: RunRequest = {};
  for (const [key, field] of members) {
    const said = runKeys.get(key)?.read(field, context) ?? {};
    request = { ...request, ...said };
    for (const name of Object.keys(said)) places[name] = placeOf(field);
    if (key !== 'settings') continue;
    for (const [name, value] of entriesOf(field)) {
      places[`settings.${name}`] = field.document.placeOfKey(value.path);
    }
  }
  return { ...request, places };
}
