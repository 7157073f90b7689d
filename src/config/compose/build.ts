/**
 * The `build` of a service: a folder, or a map with its Dockerfile, target and arguments.
 */
import { relative, resolve } from 'node:path';
import type { OrdealError } from '../../base/errors.ts';
import { isJsonObject } from '../../base/json-object.ts';
import type { ImageSpec } from '../../runtime/docker/spec.ts';
import { entriesOf, type Field, invalidKey, invalidValue, membersOf, someTextOf } from '../yaml/field.ts';
import { type EnvironmentContext, pairsOf } from './environment.ts';
import { buildKeysWithoutEffect } from './without-effect.ts';

export function buildOf(field: Field, { directory, lookup }: EnvironmentContext): NonNullable<ImageSpec['build']> {
  if (!isJsonObject(field.value)) return { directory: contextOf(field, directory) };
  const lacking = Array.from(entriesOf(field), ([key, member]) => unsupportedBuildKey(key, member)).find(Boolean);
  if (lacking) throw lacking;
  const known = ['context', 'dockerfile', 'target', 'args'];
  const members = membersOf(field, [...known, ...Object.keys(buildKeysWithoutEffect)]);
  // A variable that is not set leaves empty text, which counts like a missing key.
  const [context, dockerfile, target, args] = known.map(key =>
    members.get(key)?.value === '' ? undefined : members.get(key),
  );
  const folder = context ? contextOf(context, directory) : directory;
  // Equal builds look equal, however they are written.
  const file = dockerfile ? relative(folder, resolve(folder, someTextOf(dockerfile))) : 'Dockerfile';
  const pairs = Object.entries(args ? pairsOf(args, lookup) : {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return {
    directory: folder,
    ...(file !== 'Dockerfile' && { dockerfile: file }),
    ...(target && { target: someTextOf(target) }),
    ...(pairs.length > 0 && { arguments: Object.fromEntries(pairs) }),
  };
}

export function unsupportedBuildKey(key: string, field: Field): OrdealError | false {
  const hint = 'build the image yourself, and write image: NAME in place of build';
  const isLacking = ['secrets', 'ssh', 'additional_contexts', 'dockerfile_inline'].includes(key);
  return isLacking && invalidKey(field, `build.${key} is not supported`, hint);
}

function contextOf(field: Field, directory: string): string {
  const text = someTextOf(field);
  if (/^([a-z+]+:\/\/|git@)/.test(text)) throw invalidValue(field, 'must be a local folder, not a URL');
  return resolve(directory, text);
}
