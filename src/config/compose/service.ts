/**
 * A service of a compose file. The same keys describe the nodes of a system without a compose file.
 *
 * Of a published port, only the port of the container matters, because clients connect to the address of the container.
 */

import { OrdealError } from '../../base/errors.ts';
import { isJsonObject, withoutUndefined } from '../../base/json-object.ts';
import { splitSecret } from '../../base/secrets/secrets.ts';
import type { ContainerSpec, HealthCheck, ImageSpec, PostStart } from '../../runtime/docker/spec.ts';
import { splitCommand } from '../command.ts';
import {
  booleanOf,
  elementsOf,
  entriesOf,
  type Field,
  invalidValue,
  type Members,
  memberOf,
  membersOf,
  oneOrMore,
  optional,
  required,
  someTextOf,
  textOf,
  wholeNumberOf,
} from '../yaml/field.ts';
import { buildOf } from './build.ts';
import { containerKeys } from './container-keys.ts';
import { type EnvironmentContext, environmentOf, pairsOf } from './environment.ts';
import { type DeclaredFiles, grantedFiles } from './granted-files.ts';
import { healthCheckOf } from './healthcheck.ts';
import { type DeclaredNetworks, namesOf, refuseUndeclared } from './networks.ts';
import { portsOf, publishedPortsOf } from './ports.ts';
import { invalidImage, refusalOf } from './refusal.ts';
import { type Dependencies, dependenciesOf } from './relations.ts';
import { restartPolicyOf } from './restart.ts';
import { type Mount, mountsOf, tmpfsOf, type VolumeContext } from './volumes.ts';
import { buildKeysWithoutEffect, serviceKeysWithoutEffect, type WithoutEffect } from './without-effect.ts';

interface ImageContext extends VolumeContext, EnvironmentContext {
  /** The name for an image that is built. */
  readonly imageName: string;
}

export interface ServiceContext extends ImageContext {
  /** Its name. */
  readonly service: string;
  readonly networks: DeclaredNetworks;
  readonly configs: DeclaredFiles;
  readonly secrets: DeclaredFiles;
}

export interface Service {
  /** The container without its volumes, because those depend on the folder of the node's data. */
  readonly container: ContainerSpec;
  readonly mounts: readonly Mount[];
  /** The TCP ports on which it listens. */
  readonly ports: readonly number[];
  readonly healthy: HealthCheck | null;
  /** Services that it waits for if they are started, but does not need. */
  readonly wishes: Dependencies;
  /** Why ordeal cannot run it. That matters only where a node needs it. */
  readonly refusal: OrdealError | null;
  /** What is wrong with the name of its image. That matters wherever it is started. */
  readonly imageError: OrdealError | null;
  /** Docker Compose starts it only when somebody asks for it, or another service needs it. */
  readonly onDemand: boolean;
  /** A service with 0 replicas is not started. Those that depend on it wait for its dependencies instead. */
  readonly hasReplicas: boolean;
  readonly labels: Readonly<Record<string, string>>;
  /** Its keys that have no effect. */
  readonly withoutEffect: readonly WithoutEffect[];
}

const serviceKeys: readonly string[] = [
  ...Object.keys(containerKeys),
  'expose',
  'hostname',
  'configs',
  'container_name',
  'depends_on',
  'extends',
  'extra_hosts',
  'healthcheck',
  'links',
  'network_mode',
  'networks',
  'post_start',
  'profiles',
  'restart',
  'scale',
  'secrets',
  'shm_size',
  'volumes_from',
  ...Object.keys(serviceKeysWithoutEffect),
];

/** Reads a service. Throws for a key that does not exist. */
export function serviceOf(field: Field, context: ServiceContext): Service {
  const present = withoutEmpty(membersOf(field, serviceKeys, { anchors: true }));
  const { container, mounts, ports } = containerOf(present, field, context);
  const granted = grantedFiles(present, context);
  refuseUndeclared(present.get('networks'), context.networks);
  // Other containers find this one by these names as well.
  const names = ['container_name', 'hostname'].flatMap(key => optional(present, key, someTextOf) ?? []);
  const aliases = [...new Set([...names, ...namesOf(present.get('networks'))])].filter(
    name => name !== context.service,
  );
  const { needs, wishes } = dependenciesOf(present);
  const [hosts, postStart] = [present.get('extra_hosts'), present.get('post_start')];
  const publishedPorts = publishedPortsOf(present);
  const restart = restartPolicyOf(field);
  const taken = [...mounts.map(({ target }) => target), ...Object.keys(container.tmpfs ?? {})];
  const all = [...mounts, ...granted.mounts.filter(({ target }) => !taken.includes(target))];
  return {
    container: {
      ...container,
      ...(Object.keys(granted.texts).length > 0 ? { files: granted.texts } : {}),
      ...(aliases.length > 0 ? { aliases } : {}),
      ...(publishedPorts.length > 0 && { publishedPorts }),
      ...(restart && { restart }),
      ...(hosts && { extraHosts: extraHostsOf(hosts) }),
      ...(Object.keys(needs).length > 0 ? { dependsOn: needs } : {}),
      ...(postStart ? { postStart: elementsOf(postStart).map(hook => postStartOf(hook, context)) } : {}),
    },
    mounts: all,
    ports,
    healthy: optional(present, 'healthcheck', healthCheckOf) ?? null,
    wishes,
    refusal: refusalOf(present, all, context.networks),
    imageError: container.image.build ? null : invalidImage(present.get('image')),
    onDemand: Boolean(optional(present, 'profiles', oneOrMore)?.length),
    hasReplicas: replicasOf(field) > 0,
    labels: optional(present, 'labels', labels => pairsOf(labels, () => '')) ?? {},
    withoutEffect: withoutEffectIn(present),
  };
}

/** How many containers it has: `scale`, or `replicas` in `deploy`. */
export function replicasOf(field: Field): number {
  const counts = [memberOf(field, 'scale'), memberOf(field, 'deploy', 'replicas')];
  const count = counts.find(({ value }) => (value ?? null) !== null);
  return count ? wholeNumberOf(count, { low: 0, high: 99 }) : 1;
}

/** A variable that is not set leaves empty text, which counts like a missing key, except where it means something. */
function withoutEmpty(members: Members): Members {
  return new Map(
    [...members].filter(([key, { value }]) => value !== '' || ['image', 'command', 'entrypoint'].includes(key)),
  );
}

function withoutEffectIn(members: Members): readonly WithoutEffect[] {
  const build = members.get('build')?.value;
  const ofBuild = Object.entries(buildKeysWithoutEffect)
    .filter(([key]) => isJsonObject(build) && key in build)
    .map(([key, why]) => ({ key: `build.${key}`, why }));
  const ofService = Object.entries(serviceKeysWithoutEffect).flatMap(([key, why]) => {
    const field = members.get(key);
    if (!field || field.value === 'no' || field.value === false) return [];
    if (key !== 'deploy') return [{ key, why }];
    const parts = Object.keys(field.value ?? {}).filter(part => !['replicas', 'mode', 'restart_policy'].includes(part));
    return parts.map(part => ({ key: `deploy.${part}`, why }));
  });
  return [...ofBuild, ...ofService];
}

function postStartOf(field: Field, { lookup }: ServiceContext): PostStart {
  const members = withoutEmpty(
    membersOf(field, ['command', 'user', 'working_dir', 'environment', 'privileged', 'per_replica']),
  );
  const [user, directory, environment] = ['user', 'working_dir', 'environment'].map(key => members.get(key));
  return {
    command: wordsOf(required(members, field, 'command'), { inCompose: true }),
    ...(user ? { user: someTextOf(user) } : {}),
    ...(directory ? { workingDirectory: someTextOf(directory) } : {}),
    ...(environment ? { environment: pairsOf(environment, lookup) } : {}),
  };
}

/** `["name:address"]`, `["name=address"]` or `{name: address}`. */
function extraHostsOf(field: Field): readonly string[] {
  if (Array.isArray(field.value)) return elementsOf(field).map(element => someTextOf(element).replace('=', ':'));
  return [...entriesOf(field)].map(([name, address]) => `${name}:${someTextOf(address)}`);
}

/** Reads everything that does not refer to other services. */
export function containerOf(
  given: Members,
  owner: Field,
  context: ImageContext,
): Pick<Service, 'container' | 'mounts' | 'ports'> {
  const members = withoutEmpty(given);
  const { mounts, tmpfs } = mountsOf(members.get('volumes'), context);
  const shared = members.get('shm_size');
  const allTmpfs = {
    ...tmpfs,
    ...tmpfsOf(optional(members, 'tmpfs', oneOrMore) ?? []),
    ...(shared ? { '/dev/shm': `size=${textOf(shared).replace(/(?<=[kmg])b$/i, '')}` } : {}),
  };
  const environment = environmentOf(members, context);
  const words = (field: Field) => wordsOf(field, { inCompose: context.service !== undefined });
  const container: ContainerSpec = {
    image: imageOf(members, owner, context),
    ...withoutUndefined({
      entrypoint: optional(members, 'entrypoint', words),
      command: optional(members, 'command', words),
      environment: Object.keys(environment).length > 0 ? environment : undefined,
      user: optional(members, 'user', someTextOf),
      workingDirectory: optional(members, 'working_dir', someTextOf),
      init: optional(members, 'init', booleanOf),
      capAdd: optional(members, 'cap_add', capabilitiesOf),
      tmpfs: Object.keys(allTmpfs).length > 0 ? allTmpfs : undefined,
      ulimits: optional(members, 'ulimits', ulimitsOf),
      hostname: optional(members, 'hostname', someTextOf),
    }),
  };
  return { container, mounts, ports: portsOf(members) };
}

function imageOf(members: Members, owner: Field, context: ImageContext): ImageSpec {
  const build = members.get('build');
  const image = members.get('image');
  const platform = withoutUndefined({ platform: optional(members, 'platform', platformOf) });
  if (build) return { name: context.imageName, build: buildOf(build, context), ...platform };
  if (image) return { name: textOf(image).trim(), ...platform };
  throw invalidValue(owner, 'has neither image nor build', 'image: NAME, or build: FOLDER');
}

function platformOf(field: Field): string {
  const text = someTextOf(field).toLowerCase();
  if (/^[\w.-]+(\/[\w.-]+){0,2}$/.test(text)) return text;
  throw invalidValue(field, `${JSON.stringify(text)} is not a platform`, 'linux/amd64, linux/arm64');
}

/** Splits text into words like a shell, but without variables and patterns. */
export function wordsOf(field: Field, { inCompose = false } = {}): readonly string[] {
  if (Array.isArray(field.value)) return elementsOf(field).map(textOf);
  const text = textOf(field);
  if (text.trim() === '') return [];
  try {
    const words = splitCommand(text, { inCompose });
    const name = splitSecret(text, words);
    if (name === undefined) return words;
    throw new OrdealError(`the value of ${name} is split into words here, so it could not be redacted`, {
      code: 'SPLIT_SECRET',
      hint: `write the command as a list, or declare the variable public in the configuration: public: [${name}]`,
    });
  } catch (error) {
    if (error instanceof OrdealError) throw invalidValue(field, error.message, error.hint ?? undefined);
    throw error;
  }
}

function capabilitiesOf(field: Field): readonly string[] {
  return elementsOf(field).map(element => someTextOf(element).toUpperCase().replace(/^CAP_/, ''));
}

function ulimitsOf(field: Field): NonNullable<ContainerSpec['ulimits']> {
  const range = { low: -1, high: Number.MAX_SAFE_INTEGER };
  return [...entriesOf(field)].map(([name, limit]) => {
    if (!isJsonObject(limit.value)) {
      const both = wholeNumberOf(limit, range);
      return { name, soft: both, hard: both };
    }
    const members = membersOf(limit, ['soft', 'hard']);
    const bound = (key: string): number => wholeNumberOf(required(members, limit, key), range);
    return { name, soft: bound('soft'), hard: bound('hard') };
  });
}
