/**
 * Reads compose files as projects publish them. What means nothing in a run is told to the user; a key that does not exist is an
 * error, with its place.
 *
 * All services share the network of the run and find each other by name. Anchors, merge keys and keys that begin with
 * `x-` are supported.
 */

import { basename, dirname, join, resolve } from 'node:path';
import type { ScalarTag } from 'yaml';
import { suggestion } from '../../base/by-name.ts';
import { hide } from '../../base/secrets/secrets.ts';
import { OrdealError, type Place } from '../../base/errors.ts';
import { isJsonObject } from '../../base/json-object.ts';
import type { UserEnvironment } from '../environment/user-environment.ts';
import { parseYaml, readText } from '../yaml/document.ts';
import {
  entriesIfAny,
  entriesOf,
  type Field,
  fieldOf,
  invalidAt,
  invalidKey,
  invalidValue,
  memberOf,
  type Members,
  optional,
  required,
  someTextOf,
  unknownKey,
  withEachText,
} from '../yaml/field.ts';
import type { FixedAddresses } from '../../runtime/docker/spec.ts';
import { interpolate, type Lookup, VariableError } from '../environment/variables.ts';
import { declaredFiles } from './granted-files.ts';
import { oneFileHint, withInherited } from './inherited.ts';
import { declaredNetworks, fixedAddressesIn } from './networks.ts';
import { type Dependencies, linksOf } from './relations.ts';
import { replicasOf, type Service, type ServiceContext, serviceOf } from './service.ts';
import type { WithoutEffect } from './without-effect.ts';

export interface Compose {
  readonly file: string;
  /** The name of the project: `name`; without one, or if it has a secret, the folder of the file. */
  readonly name: string;
  /** Sorted so that each service comes after its dependencies. One with three replicas is `db-1`, `db-2` and `db-3`. */
  readonly services: ReadonlyMap<string, Service>;
  /** The names in `services`, by the name in the file. */
  readonly replicas: ReadonlyMap<string, readonly string[]>;
  /** Null when no service has one. */
  readonly fixedAddresses: FixedAddresses | null;
  readonly ipv6: boolean;
  /** Options at the top level that have no effect. */
  readonly withoutEffect: readonly WithoutEffect[];
}

export interface ComposeFile {
  readonly file: string;
  /** Its variables override those in the `.env` beside the file. */
  readonly environment: UserEnvironment;
  /** Where the file is named. An error about a file that cannot be read points there. */
  readonly namedAt?: Place;
}

const code = 'INVALID_COMPOSE';
const topKeys = ['services', 'volumes', 'networks', 'configs', 'secrets', 'name', 'version', 'include', 'models'];

/** As Docker Compose reads it: `1_000`, and `022` for 18. One that would lose digits, such as the id of a cluster, stays text. */
const wholeNumber: ScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^-?\d[\d_]*$/,
  resolve(text) {
    const value = Number(text.replaceAll('_', '').replace(/^0(?=[0-7]+$)/, '0o'));
    return Number.isSafeInteger(value) ? value : text;
  },
};

/** Throws `CANNOT_READ_COMPOSE`, `INVALID_YAML`, `INVALID_COMPOSE`. */
export function loadCompose(source: ComposeFile): Compose {
  const { file, environment, namedAt = { file } } = source;
  const text = readText(file, `the compose file ${basename(file)}`, { code: 'CANNOT_READ_COMPOSE', place: namedAt });
  environment.show(text);
  const directory = dirname(resolve(file));
  const defaults = join(directory, '.env');
  const lookup = lookupWith(defaults, environment);
  const top = fieldOf(parseYaml(text, file, { merge: true, customTags: usual => [wholeNumber, ...usual] }), code);
  const given = optional(entriesOf(top), 'name', field => someTextOf(interpolated(field, lookup)));
  const name = given === undefined || hide(given) !== given ? basename(directory) : given;
  const project = name.toLowerCase().replaceAll(/^[^a-z0-9]+|[^\w-]/g, '');
  const withProject: Lookup = key => lookup(key) ?? (key === 'COMPOSE_PROJECT_NAME' ? project : undefined);
  const members = new Map<string, Field>();
  for (const [key, member] of entriesOf(top)) {
    if (key.startsWith('x-')) continue;
    if (!topKeys.includes(key)) throw unknownKey(member, key, topKeys);
    if (key === 'include') throw invalidKey(member, 'include: other files are not read', oneFileHint);
    members.set(key, interpolated(member, withProject));
  }
  const volumes = entriesIfAny(members.get('volumes'));
  const networks = declaredNetworks(members.get('networks'));
  const context = {
    directory,
    environment,
    lookup,
    defaults,
    named: new Set(volumes.keys()),
    networks,
    configs: declaredFiles(members.get('configs'), { directory, environment, lookup }),
    secrets: declaredFiles(members.get('secrets'), { directory, environment, lookup }),
    // The digest in the tag tells images of one name apart, so services that build the same share one.
    imageName: imageName(name),
  };
  const fields = entriesOf(withInherited(required(members, top, 'services')));
  const read = [...fields].map(([service, field]) => [service, replicasWith(service, field, context)] as const);
  const replicas = new Map(read.map(([service, all]) => [service, [...all.keys()]]));
  const services = connected(read, fields, replicas);
  const fixedAddresses = fixedAddressesIn(fields, networks);
  const ofNetworks = networks.withoutEffect.filter(({ key }) => !(fixedAddresses && key === 'networks: ipam'));
  return {
    file,
    name,
    replicas,
    services: startOrder(services, memberOf(top, 'services')),
    fixedAddresses,
    ipv6: networks.ipv6,
    withoutEffect: [...optionsWithoutEffect(volumes), ...ofNetworks],
  };
}

/** A service by its name, or its replicas, which can all be found by that name. */
function replicasWith(
  name: string,
  field: Field,
  context: Omit<ServiceContext, 'service'>,
): ReadonlyMap<string, Service> {
  const count = replicasOf(field);
  if (count < 2) return new Map([[name, serviceOf(field, { ...context, service: name })]]);
  return new Map(
    Array.from({ length: count }, (_, index) => {
      const replica = `${name}-${index + 1}`;
      const service = serviceOf(field, { ...context, service: replica });
      const aliases = [name, ...(service.container.aliases ?? [])];
      return [replica, { ...service, container: { ...service.container, aliases } }];
    }),
  );
}

function lookupWith(defaults: string, environment: UserEnvironment): Lookup {
  try {
    return environment.withDefaults(defaults);
  } catch (error) {
    throw error instanceof OrdealError
      ? error
      : new OrdealError((error as Error).message, { code, place: { file: defaults } });
  }
}

/** The field with its variables replaced, except in keys. */
function interpolated(field: Field, lookup: Lookup): Field {
  const value = withEachText(field, (text, at) => {
    try {
      return interpolate(text, lookup);
    } catch (error) {
      throw error instanceof VariableError ? invalidAt(at, error.message, error.hint) : error;
    }
  });
  return { ...field, value };
}

function optionsWithoutEffect(volumes: Members): readonly WithoutEffect[] {
  return [...volumes.values()]
    .flatMap(({ value }) => Object.entries(isJsonObject(value) ? value : {}))
    .filter(([key, value]) => !['name', 'labels'].includes(key) && value !== 'local' && value !== false)
    .map(([key]) => ({ key: `volumes: ${key}`, why: 'every run has volumes of its own, which are empty at first' }));
}

/** A valid name of an image: lower case letters, digits and dashes. In that form, a secret could not be hidden any more. */
export function imageName(text: string): string {
  const words = hide(text)
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  return words?.join('-') ?? 'system';
}

/**
 * All services with their relations: by the names of the replicas, and with the names that `links` of others give them. Throws for
 * an unknown service, and for one that must be healthy but has no health check.
 */
function connected(
  read: readonly (readonly [string, ReadonlyMap<string, Service>])[],
  fields: Members,
  replicas: Compose['replicas'],
): ReadonlyMap<string, Service> {
  const links = [...fields.values()].flatMap(field => linksOf(memberOf(field, 'links')));
  const services = new Map(read.flatMap(([, all]) => [...all]));
  const withReplicas = (all: Dependencies, field: Field): Dependencies =>
    Object.fromEntries(
      Object.entries(all).flatMap(([other, condition]) => {
        const place = { ...field, path: [...field.path, 'depends_on', other] };
        const names = replicas.get(other);
        if (!names) throw invalidValue(place, 'there is no such service', suggestion(other, [...replicas.keys()]));
        if (condition === 'healthy' && names.some(name => services.get(name)?.healthy === null)) {
          const hint = `give ${other} a healthcheck, or wait for service_started`;
          throw invalidValue(place, 'has no healthcheck in this file, so it never becomes healthy', hint);
        }
        return names.map(name => [name, condition]);
      }),
    );
  const related = (name: string, { container, ...service }: Service): Service => {
    const field = fields.get(name) as Field;
    const linked = links.filter(link => link.service === name && link.alias !== name).map(({ alias }) => alias);
    const aliases = [...new Set([...(container.aliases ?? []), ...linked])];
    const dependsOn = container.dependsOn && withReplicas(container.dependsOn, field);
    return {
      ...service,
      wishes: withReplicas(service.wishes, field),
      container: { ...container, ...(aliases.length > 0 && { aliases }), ...(dependsOn && { dependsOn }) },
    };
  };
  return new Map(read.flatMap(([name, all]) => [...all].map(([replica, one]) => [replica, related(name, one)])));
}

/** Sorts the services so that each comes after its dependencies. Throws for a cycle. */
function startOrder(services: ReadonlyMap<string, Service>, place: Field): ReadonlyMap<string, Service> {
  const ordered = new Map<string, Service>();
  const add = (name: string, waiting: readonly string[]): void => {
    const service = services.get(name);
    if (!service || ordered.has(name)) return;
    const cycle = [...waiting, name];
    for (const other of Object.keys({ ...service.wishes, ...service.container.dependsOn })) {
      if (cycle.includes(other)) {
        const field = { ...place, path: [...place.path, name, 'depends_on', other] };
        throw invalidValue(field, `these services wait for each other: ${[...cycle, other].join(' -> ')}`);
      }
      add(other, cycle);
    }
    ordered.set(name, service);
  };
  for (const name of services.keys()) add(name, []);
  return ordered;
}
