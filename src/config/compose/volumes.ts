/**
 * The volumes of a service: folders of the host (relative to the compose file), named volumes, and tmpfs. A run copies the
 * folders that a service may write to.
 */

import { homedir } from 'node:os';
import { isAbsolute, posix, resolve } from 'node:path';
import { isJsonObject } from '../../base/json-object.ts';
import { read } from '../schema/read.ts';
import { block, boolean, deferred, ignored, scalar, text, word } from '../schema/schema.ts';
import { elementsIfAny, type Field, invalidValue, memberOf } from '../yaml/field.ts';

export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
}

export interface Mounts {
  readonly mounts: readonly Mount[];
  /** The options of each tmpfs, by absolute path. */
  readonly tmpfs: Readonly<Record<string, string>>;
}

export interface VolumeContext {
  /** The folder of the compose file. */
  readonly directory: string;
  /** The volumes that are declared at the top level. */
  readonly named: ReadonlySet<string>;
  /** The hint for a volume that is not declared. @default declare it */
  readonly unnamedHint?: string;
  /** The service to which volumes without a name belong. Left out: there can be none. */
  readonly service?: string;
}

export const longVolumeKeys = {
  type: word(['bind', 'volume', 'tmpfs']),
  source: scalar,
  target: text,
  read_only: boolean,
  consistency: ignored,
  bind: ignored,
  volume: ignored,
  tmpfs: ignored,
};
/** A tmpfs uses neither `source` nor `read_only`, so they may be anything there. */
const longVolume = block(
  { ...longVolumeKeys, source: deferred, target: scalar, read_only: deferred },
  { required: { type: '', target: '' }, unknownKeysFirst: true },
);

/** Of several at one path the last counts, so a service can replace what it inherits. */
export function mountsOf(field: Field | undefined, context: VolumeContext): Mounts {
  const all = elementsIfAny(field).map(entry => (isJsonObject(entry.value) ? longMount : shortMount)(entry, context));
  const last = [...new Map(all.map(mount => [mount.target, mount])).values()];
  return {
    mounts: last.filter(mount => 'source' in mount),
    tmpfs: Object.fromEntries(last.flatMap(mount => ('source' in mount ? [] : [[mount.target, '']]))),
  };
}

/** A tmpfs has only a target. */
function longMount(field: Field, context: VolumeContext): Mount | { readonly target: string } {
  const keys = read(longVolume, field);
  const target = absolute(memberOf(field, 'target'), keys.target);
  if (keys.type === 'tmpfs') return { target };
  const readOnly = keys.read_only !== undefined && read(boolean, memberOf(field, 'read_only'));
  if (keys.source === undefined) return { source: unnamedVolume(field, target, context), target, readOnly };
  const from = memberOf(field, 'source');
  const name = read(scalar, from);
  const source = keys.type === 'bind' ? hostPath(name, context) : namedVolume(from, name, context);
  return { source, target, readOnly };
}

/** `tmpfs: /run`, or a list of `/run:size=64m`. */
export function tmpfsOf(fields: readonly Field[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    fields.map(field => {
      const [path = '', ...options] = read(scalar, field).split(':');
      return [absolute(field, path), options.join(':')];
    }),
  );
}

/** How Docker shares or labels the files does not matter in a run. */
const modes = ['ro', 'rw', 'z', 'Z', 'cached', 'delegated', 'consistent', 'nocopy'];

/** `/target`, or `source:/target[:ro|rw]` */
function shortMount(field: Field, context: VolumeContext): Mount {
  const written = read(scalar, field);
  const [source = '', target, mode = 'rw', ...more] = written.split(':');
  if (target === undefined) {
    return { source: unnamedVolume(field, source, context), target: absolute(field, source), readOnly: false };
  }
  const chosen = mode.split(',');
  if (more.length > 0 || !chosen.every(each => modes.includes(each))) {
    throw invalidValue(
      field,
      `${JSON.stringify(written)} is not a volume`,
      'write source:/target, or source:/target:ro',
    );
  }
  const isPath = /^[./~]/.test(source);
  return {
    source: isPath ? hostPath(source, context) : namedVolume(field, source, context),
    target: absolute(field, target),
    readOnly: chosen.includes('ro'),
  };
}

/** The second volume of the service `db` is `db-unnamed-2`. */
function unnamedVolume(field: Field, path: string, { service, named }: VolumeContext): string {
  if (!service) throw invalidValue(field, `${JSON.stringify(path)} is an anonymous volume`, 'use data: /path');
  let name = `${service}-unnamed-${Number(field.path.at(-1)) + 1}`;
  while (named.has(name)) name += '_';
  return name;
}

function namedVolume(field: Field, name: string, { named, unnamedHint }: VolumeContext): string {
  if (named.has(name)) return name;
  const written = memberOf(
    { ...field, path: [], value: field.document.value },
    ...field.path.slice(0, 3).map(String),
  ).value;
  const entry: unknown = Array.isArray(written) ? written[Number(field.path[3])] : null;
  const [, variable] = /^\$\{?(\w+)/.exec(String(isJsonObject(entry) ? entry['source'] : entry)) ?? [];
  if (name === '' && variable)
    throw invalidValue(
      field,
      `the variable ${variable} is empty or not set`,
      `set ${variable} in the environment or in .env`,
    );
  const hint = unnamedHint ?? `declare it at the top level (volumes: {${name}: }), or write ./${name} for a folder`;
  throw invalidValue(field, `there is no volume "${name}"`, hint);
}

/** The format of Docker: `source:/target[:ro]`. */
export function mountText({ source, target, readOnly }: Mount): string {
  return `${source}:${target}${readOnly ? ':ro' : ''}`;
}

function hostPath(path: string, { directory }: VolumeContext): string {
  if (path === '~' || path.startsWith('~/')) return resolve(homedir(), path.slice(2));
  return isAbsolute(path) ? path : resolve(directory, path);
}

function absolute(field: Field, path: string): string {
  if (path.startsWith('/')) return posix.resolve(path);
  throw invalidValue(field, `${JSON.stringify(path)} is not an absolute path in the container`);
}
