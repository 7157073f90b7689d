/**
 * Reads the nodes of a described system: all alike from one image, services of a compose file, or containers that run already.
 *
 * Some services of the compose file are the nodes. The others support them and are not affected by faults.
 */
import { basename, resolve } from 'node:path';
import { present } from '../../base/assert.ts';
import { suggestion } from '../../base/by-name.ts';
import { isJsonObject } from '../../base/json-object.ts';
import type { NodeName } from '../../base/names.ts';
import { soleGroup } from '../../fault/scope.ts';
import type { PodSpec, SupportSpec } from '../../runtime/docker/spec.ts';
import type { DescribedSystem } from '../../system/described/described.ts';
import { misspeltPlaceholder } from '../../system/described/placeholders.ts';
import { type Compose, imageName, loadCompose } from '../compose/compose.ts';
import { allCapabilities, invalidImage } from '../compose/refusal.ts';
import { containerOf, type Service } from '../compose/service.ts';
import { startedWith } from '../compose/started.ts';
import { mountText } from '../compose/volumes.ts';
import type { FileContext } from '../forms.ts';
import {
  elementsOf,
  type Field,
  invalidValue,
  type Members,
  membersOf,
  oneOrMore,
  optional,
  placeOf,
  required,
  someTextOf,
  wholeNumberOf,
} from '../yaml/field.ts';
import { type WrittenGroup, writtenGroups } from './groups.ts';
import { absoluteOf, filesOf, withMaintenance } from './maintenance.ts';
import { refuseMisspelt } from './placeholders.ts';

type Containers = Pick<DescribedSystem, 'pods' | 'support' | 'fixedAddresses' | 'ipv6'>;

export interface Nodes {
  readonly name: string;
  readonly groups: readonly WrittenGroup[];
  readonly containers: Containers;
  readonly notices: readonly string[];
}

export function imageNodes(members: Members, owner: Field, context: FileContext): Nodes {
  const { directory, environment } = context;
  const image = members.has('build') ? undefined : members.get('image');
  const refusal = allCapabilities(members.get('cap_add')) ?? invalidImage(image);
  if (refusal) throw refusal;
  const name = shownName(members, directory);
  const { container, mounts, ports } = containerOf(members, owner, {
    directory,
    environment,
    lookup: environment.lookup,
    imageName: imageName(name),
    named: new Set(),
    unnamedHint: 'all nodes would share it; use data: /path for a per-node volume, or ./ for a host folder',
  });
  for (const key of ['command', 'entrypoint', 'environment', 'files', 'backup'])
    refuseMisspelt(members.get(key), misspeltPlaceholder);
  const [count, data, files] = [members.get('nodes'), members.get('data'), members.get('files')];
  const size = count ? wholeNumberOf(count, { low: 1, high: 99 }) : 3;
  const pod: PodSpec = {
    ...withVolumes({ container, mounts }, data ? absoluteOf(data) : null),
    ...(files ? { files: filesOf(files) } : {}),
    ports,
  };
  const names = Array.from({ length: size }, (_, index) => `n${index + 1}`);
  const pods = { form: 'alike', pod: withMaintenance(pod, members), count: size } as const;
  return { name, groups: [{ ...soleGroup(names), members }], containers: { pods }, notices: [] };
}

/** As the user wrote it, or the folder from which the image is built. */
function shownName(members: Members, directory: string): string {
  const given = members.get('name') ?? members.get('image');
  if (given) return someTextOf(given);
  const build = members.get('build');
  return build && !isJsonObject(build.value) ? basename(resolve(directory, someTextOf(build))) : 'system';
}

/** What else is known of them is asked when the project that runs is known. */
export function runningNodes(members: Members, owner: Field): Nodes {
  const isListed = members.has('nodes') || members.has('groups');
  const groups = isListed
    ? writtenGroups(members, owner, field => elementsOf(field).map(someTextOf))
    : [{ ...soleGroup([]), members }];
  const containers: Containers = { pods: { form: 'each', pods: {} } };
  return { name: optional(members, 'name', someTextOf) ?? '', groups, containers, notices: [] };
}

export function composeNodes(members: Members, owner: Field, context: FileContext): Nodes {
  const field = required(members, owner, 'compose');
  const [file, ...overrides] = oneOrMore(field).map(each => relativeTo(context.directory, someTextOf(each)));
  if (file === undefined) throw invalidValue(field, 'must name a file');
  const compose = loadCompose({
    file,
    overrides: Array.isArray(field.value) ? overrides : undefined,
    environment: context.environment,
    namedAt: placeOf(field),
  });
  const groups = writtenGroups(members, owner, listed => nodeNames(listed, compose));
  const names = groups.flatMap(({ nodes }) => nodes);
  const { services, notices } = startedWith(names, compose);
  const containers = composeContainers({ ...compose, services }, names, (name, service) => {
    const group = present(groups.find(({ nodes }) => nodes.includes(name)));
    const data = optional(group.members, 'data', each => dataOf(each, group.nodes));
    return withMaintenance(podOf(service, data?.get(name) ?? null), group.members);
  });
  return { name: optional(members, 'name', someTextOf) ?? compose.name, groups, containers, notices };
}

/** A pod for each service that is a node; all others support them. */
export function composeContainers(
  { services, fixedAddresses, ipv6 }: Compose,
  nodes: readonly NodeName[],
  podFor: (name: NodeName, service: Service) => PodSpec,
): Containers {
  const pods: Record<NodeName, PodSpec> = {};
  const support: Record<string, SupportSpec[string]> = {};
  for (const [name, service] of services) {
    const { healthy } = service;
    if (nodes.includes(name)) pods[name] = podFor(name, service);
    else support[name] = { ...withVolumes(service, null), ...(healthy && { healthy }) };
  }
  return {
    pods: { form: 'each', pods },
    ...(Object.keys(support).length > 0 && { support }),
    ...(fixedAddresses && { fixedAddresses }),
    ...(ipv6 && { ipv6 }),
  };
}

/** In the current folder the path stays as the user wrote it, so that errors name the file in the same way. */
function relativeTo(directory: string, path: string): string {
  return directory === resolve('.') ? path : resolve(directory, path);
}

/** A service with replicas stands for all of them. */
function nodeNames(field: Field, { services, replicas }: Compose): readonly NodeName[] {
  const names = elementsOf(field).flatMap(element => {
    const name = someTextOf(element);
    const all = replicas.get(name) ?? (services.has(name) ? [name] : undefined);
    if (all) return all;
    throw invalidValue(element, `there is no service "${name}"`, suggestion(name, [...replicas.keys()]));
  });
  if (names.length === 0) throw invalidValue(field, 'must contain a service');
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined) throw invalidValue(field, `contains ${twice} twice`);
  return names;
}

function dataOf(field: Field, nodes: readonly NodeName[]): ReadonlyMap<string, string> {
  const entries =
    typeof field.value === 'string' ? nodes.map(name => [name, field] as const) : [...membersOf(field, nodes)];
  return new Map(entries.map(([name, path]) => [name, absoluteOf(path)]));
}

export function podOf({ container, mounts, ports, healthy }: Service, data: string | null): PodSpec {
  return { ...withVolumes({ container, mounts }, data), ports, ...(healthy ? { healthy } : {}) };
}

/** The data gets its own volume, which replaces a mount or a tmpfs of the file at the same path. */
function withVolumes({ container, mounts }: Pick<Service, 'container' | 'mounts'>, data: string | null) {
  const others = mounts.filter(({ target }) => target !== data).map(mountText);
  const tmpfs = Object.entries(container.tmpfs ?? {}).filter(([path]) => path !== data);
  return {
    ...container,
    ...(container.tmpfs && { tmpfs: Object.fromEntries(tmpfs) }),
    ...(others.length > 0 ? { volumes: others } : {}),
    ...(data === null ? {} : { data: { path: data } }),
  };
}
