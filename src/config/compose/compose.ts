/**
 * Reads compose files as projects publish them. What means nothing in a run is told to the user; a key that does not exist is an
 * error, with its place.
 *
 * All services share the network of the run and find each other by name. Anchors, merge keys and keys that begin with
 * `x-` are supported.
 */

import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { present } from '../../base/assert.ts';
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
import { withSharedBuild } from './shared-build.ts';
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

interface ComposeFile {
  readonly file: string;
  /** Its variables override those in the `.env` beside the file. */
  readonly environment: UserEnvironment;
  /** Where the file is named. An error about a file that cannot be read points there. */
  readonly namedAt?: Place;
}

/** In the order in which Docker Compose looks for them. */
const fileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

/** The name of the compose file in a folder; null when there is none. */
export function composeFileIn(folder: string): string | null {
  return fileNames.find(name => existsSync(join(folder, name))) ?? null;
}

const code = 'INVALID_COMPOSE';
const topKeys = ['services', 'volumes', 'networks', 'configs', 'secrets', 'name', 'version', 'include', 'models'];

/** Throws `CANNOT_READ_COMPOSE`, `INVALID_YAML`, `INVALID_COMPOSE`. */
export function loadCompose({ file, environment, namedAt = { file } }: ComposeFile): Compose {
  const text = readText(file, `the compose file ${basename(file)}`, { code: 'CANNOT_READ_COMPOSE', place: namedAt });
  environment.show(text);
  const directory = dirname(resolve(file));
  const defaults = join(directory, '.env');
  const lookup = lookupWith(defaults, environment);
  const top = fieldOf(parseYaml(text, file, { merge: true, isCompose: true }), code);
  const given = optional(entriesOf(top), 'name', field => someTextOf(interpolated(field, lookup)));
  const name = given === undefined || hide(given) !== given ? basename(directory) : given;
  const withProject: Lookup = key => lookup(key) ?? (key === 'COMPOSE_PROJECT_NAME' ? projectOf(name) : undefined);
  const isProject = (word: string) => word === projectOf(given ?? name) || word === withProject('COMPOSE_PROJECT_NAME');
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
  const replicas = new Map(Array.from(fields, ([service, field]) => [service, replicaNames(service, field)]));
  const services = servicesOf(fields, replicas, context, isProject);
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

function projectOf(name: string): string {
  return name.toLowerCase().replaceAll(/^[^a-z0-9]+|[^\w-]/g, '');
}

function replicaNames(name: string, field: Field): readonly string[] {
  const length = replicasOf(field);
  return length < 2 ? [name] : Array.from({ length }, (_, index) => `${name}-${index + 1}`);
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
    .map(([key]) => ({ key: `volumes: ${key}`, why: 'every run starts with its own empty volumes' }));
}

/** A valid name of an image: lower case letters, digits and dashes. In that form, a secret could not be hidden any more. */
export function imageName(text: string): string {
  const words = hide(text)
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  return words?.join('-') ?? 'system';
}

/**
 * All services by the names of their replicas. Each is also found by its name in the file, and by those that `links` of others
 * give it. Throws for an unknown service, and for one that must be healthy but has no health check.
 */
function servicesOf(
  fields: Members,
  replicas: Compose['replicas'],
  context: Omit<ServiceContext, 'service'>,
  isProject: (name: string) => boolean,
): Compose['services'] {
  const read = [...replicas].flatMap(([name, names]) => {
    const field = present(fields.get(name));
    return names.map(replica => ({ name, replica, field, own: serviceOf(field, { ...context, service: replica }) }));
  });
  const links = [...fields.values()].flatMap(field => linksOf(memberOf(field, 'links')));
  const withReplicas = (all: Dependencies, field: Field): Dependencies =>
    Object.fromEntries(
      Object.entries(all).flatMap(([other, condition]) => {
        const place = memberOf(field, 'depends_on', other);
        const names = replicas.get(other);
        if (!names) throw invalidValue(place, 'there is no such service', suggestion(other, [...replicas.keys()]));
        const { healthy, hasReplicas } = present(read.find(({ name }) => name === other)).own;
        if (condition === 'healthy' && healthy === null && hasReplicas) {
          const hint = `give ${other} a healthcheck, or wait for service_started`;
          throw invalidValue(place, 'has no healthcheck in this file, so it never becomes healthy', hint);
        }
        return names.map(name => [name, condition]);
      }),
    );
  const services = new Map<string, Service>();
  for (const one of read) {
    const { name, replica, field } = one;
    const own = withSharedBuild(one, read, isProject);
    const linked = links.filter(link => link.service === name && link.alias !== name).map(({ alias }) => alias);
    const aliases = [...new Set([...(replica === name ? [] : [name]), ...(own.container.aliases ?? []), ...linked])];
    const dependsOn = own.container.dependsOn && withReplicas(own.container.dependsOn, field);
    const container = { ...own.container, ...(aliases.length > 0 && { aliases }), ...(dependsOn && { dependsOn }) };
    services.set(replica, { ...own, wishes: withReplicas(own.wishes, field), container });
  }
  return services;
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
        const field = memberOf(place, name, 'depends_on', other);
        throw invalidValue(field, `circular dependency between services: ${[...cycle, other].join(' -> ')}`);
      }
      add(other, cycle);
    }
    ordered.set(name, service);
  };
  for (const name of services.keys()) add(name, []);
  return ordered;
}
