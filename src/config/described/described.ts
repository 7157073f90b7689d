/**
 * Reads the description of a user's own system: an image for all nodes, or a compose file, and a client.
 *
 * Some services of the compose file are the nodes. The others support them and are not affected by faults.
 */

import { basename, dirname, resolve } from 'node:path';
import { suggestion } from '../../base/by-name.ts';
import { isJsonObject } from '../../base/json-object.ts';
import type { NodeName } from '../../base/names.ts';
import type { HttpClientSpec } from '../../client/http.ts';
import type { ContainerSpec, FixedAddresses, PodSpec, SupportSpec } from '../../runtime/docker/spec.ts';
import type { DescribedChoice, DescribedSystem } from '../../system/described/described.ts';
import { misspeltPlaceholder } from '../../system/described/placeholders.ts';
import { inHeaders } from '../../system/described/texts.ts';
import { type Compose, imageName, loadCompose } from '../compose/compose.ts';
import { allCapabilities } from '../compose/refusal.ts';
import { containerOf, type Service } from '../compose/service.ts';
import { startedWith } from '../compose/started.ts';
import { interpolate, VariableError } from '../environment/variables.ts';
import { type Mount, mountText } from '../compose/volumes.ts';
import type { UserEnvironment } from '../environment/user-environment.ts';
import {
  elementsOf,
  entriesOf,
  type Field,
  invalidKey,
  invalidValue,
  membersOf,
  oneOrMore,
  placeOf,
  required,
  someTextOf,
  textOf,
  unknownKey,
  wholeNumberOf,
} from '../yaml/field.ts';
import { clientHint, clientOf, readyDeadlineOf, readyOf, workloadsOf } from './client.ts';
import { refuseMisspelt } from './placeholders.ts';
import { primaryOf } from './primary.ts';

export interface DescribedContext {
  /** The folder of the configuration, to which its paths are relative. */
  readonly directory: string;
  readonly environment: UserEnvironment;
}

export interface Described {
  readonly choice: DescribedChoice;
  readonly nodes: readonly NodeName[];
  /** What the user should know about the description before it is run, in sentences. */
  readonly notices: readonly string[];
  /** Set when it does not say how nodes are started, so that they must run already. */
  readonly isRunning?: true;
  /** The nodes that faults may hit. @default all */
  readonly faultsOn?: readonly NodeName[];
}

const commonKeys = [
  'name',
  'nodes',
  'client',
  'data',
  'upgrade-to',
  'backup',
  'ready',
  'primary',
  'setup',
  'workloads',
] as const;
const imageKeys = [
  'image',
  'build',
  'command',
  'entrypoint',
  'environment',
  'env_file',
  'files',
  'ports',
  'volumes',
  'tmpfs',
  'ulimits',
  'user',
  'init',
  'cap_add',
  'working_dir',
] as const;

export const describedKeys = ['compose', ...commonKeys, ...imageKeys] as const;

/** What a program may write for a described system. The values are checked when they are read. */
export type DescribedInput = { readonly [K in (typeof describedKeys)[number]]?: unknown };

/** Reads the map at `system:`. Throws an error with the place of the first mistake. */
export function describedOf(field: Field, context: DescribedContext): Described {
  const members = entriesOf(field);
  const byCompose = members.has('compose');
  const isRunning = !byCompose && !members.has('image') && !members.has('build');
  if (isRunning && !members.has('client')) {
    throw invalidValue(field, 'needs image, build or compose', 'image: NAME, build: FOLDER, compose: FILE');
  }
  const known: readonly string[] = [...commonKeys, ...(byCompose ? ['compose'] : isRunning ? [] : imageKeys)];
  for (const [key, member] of members) {
    if (known.includes(key)) continue;
    if (byCompose && describedKeys.some(other => other === key))
      throw invalidKey(member, `${key} cannot be combined with compose: write it in the compose file`);
    throw unknownKey(member, key, known);
  }
  const present = new Map([...members].filter(([, { value }]) => value !== null));
  const read = isRunning ? runningNodes : byCompose ? composeNodes : imageNodes;
  const nodes = read(present, field, context);
  const clientField = required(present, field, 'client', clientHint);
  const written = clientOf(clientField, { ports: nodes.ports, directory: context.directory });
  const client =
    written.type === 'http'
      ? { ...written, http: withVariables(written.http, clientField, context.environment) }
      : written;
  const setup = present.get('setup');
  const readyField = present.get('ready');
  const ready = readyField ? readyOf(readyField, client, nodes.ports) : null;
  const readyDeadlineMs = readyField ? readyDeadlineOf(readyField) : null;
  const primaryField = present.get('primary');
  const asked = primaryField && primaryOf(primaryField, written, nodes.ports);
  const primary =
    primaryField && typeof asked === 'object' ? withVariables(asked, primaryField, context.environment) : asked;
  if (!isRunning && client.type === 'command' && nodes.ports.length === 0 && ready === null) {
    const hint = byCompose ? 'add expose: [7000] to each of its services' : 'add ports: [7000] beside client';
    throw invalidValue(clientField, 'the program cannot reach the store, of which no port is known', hint);
  }
  const described: DescribedSystem = {
    pods: withPorts(nodes.pods, [
      ...(client.type === 'http' ? [client.http.port] : []),
      ...(client.type === 'built-in' ? client.ports : []),
      ...(ready ? [ready.port] : []),
      ...(typeof primary === 'object' ? [primary.port] : []),
    ]),
    ...(nodes.support ? { support: nodes.support } : {}),
    ...(nodes.fixedAddresses ? { fixedAddresses: nodes.fixedAddresses } : {}),
    ...(nodes.ipv6 && { ipv6: true }),
    client,
    ...(ready ? { ready } : {}),
    ...(primary ? { primary } : {}),
    ...(setup ? { setup: oneOrMore(setup).map(someTextOf) } : {}),
    ...(readyDeadlineMs === null ? {} : { readyDeadlineMs }),
    workloads: workloadsOf(present.get('workloads'), client, field),
  };
  const choice = context.environment.storedByName({ name: nodes.name, bugs: [], described });
  return { choice, nodes: nodes.names, notices: nodes.notices, ...(isRunning && { isRunning }) };
}

/** Headers may take variables from the environment, as texts of a compose file do. A variable that is not set is an error. */
function withVariables(http: HttpClientSpec, field: Field, { lookup }: UserEnvironment): HttpClientSpec {
  try {
    return inHeaders(http, text => interpolate(text, lookup, { required: true }));
  } catch (error) {
    if (error instanceof VariableError) throw invalidValue(field, error.message, error.hint);
    throw error;
  }
}

interface Nodes {
  readonly name: string;
  readonly names: readonly NodeName[];
  readonly pods: DescribedSystem['pods'];
  readonly support?: SupportSpec;
  readonly fixedAddresses?: FixedAddresses;
  readonly ipv6?: boolean;
  /** The ports of the first node in the file. */
  readonly ports: readonly number[];
  readonly notices: readonly string[];
}

function imageNodes(members: ReadonlyMap<string, Field>, owner: Field, context: DescribedContext): Nodes {
  const { directory, environment } = context;
  const dangerous = allCapabilities(members.get('cap_add'));
  if (dangerous) throw dangerous;
  const name = shownName(members, directory);
  const { container, mounts, ports } = containerOf(members, owner, {
    directory,
    environment,
    lookup: environment.lookup,
    imageName: imageName(name) || 'system',
    named: new Set(),
    unnamedHint: 'all nodes would share it; use data: /path for a volume of each node, or ./ for a folder of the host',
  });
  for (const key of ['command', 'entrypoint', 'environment', 'files', 'backup'])
    refuseMisspelt(members.get(key), misspeltPlaceholder);
  const [count, data, files] = [members.get('nodes'), members.get('data'), members.get('files')];
  const size = count ? wholeNumberOf(count, { low: 1, high: 99 }) : 3;
  const pod: PodSpec = {
    ...container,
    ...(files ? { files: filesOf(files) } : {}),
    ...volumesOf(mounts, data ? absoluteOf(data) : null),
    ...upgradeOf(members),
    ...backupOf(members),
    ports,
  };
  const names = Array.from({ length: size }, (_, index) => `n${index + 1}`);
  return { name, names, pods: { form: 'alike', pod, count: size }, ports, notices: [] };
}

/** As the user wrote it, or the folder from which the image is built. */
function shownName(members: ReadonlyMap<string, Field>, directory: string): string {
  const given = members.get('name') ?? members.get('image');
  if (given) return someTextOf(given);
  const build = members.get('build');
  return build && !isJsonObject(build.value) ? basename(resolve(directory, someTextOf(build))) : 'system';
}

/** What else is known of them is asked when the project that runs is known. */
function runningNodes(members: ReadonlyMap<string, Field>): Nodes {
  const [name, nodes] = [members.get('name'), members.get('nodes')];
  const names = nodes ? elementsOf(nodes).map(someTextOf) : [];
  return { name: name ? someTextOf(name) : '', names, pods: { form: 'each', pods: {} }, ports: [], notices: [] };
}

function composeNodes(members: ReadonlyMap<string, Field>, owner: Field, context: DescribedContext): Nodes {
  const field = required(members, owner, 'compose');
  const compose = loadCompose({
    file: relativeTo(context.directory, someTextOf(field)),
    environment: context.environment,
    namedAt: placeOf(field),
  });
  const names = nodeNames(required(members, owner, 'nodes', 'list the services that are nodes: [a, b, c]'), compose);
  const dataField = members.get('data');
  const data = dataField ? dataOf(dataField, names) : new Map<string, string>();
  const started = startedWith(names, compose);
  const services = [...started.services];
  const pods = services
    .filter(([name]) => names.includes(name))
    .map(([name, service]): [string, PodSpec] => [
      name,
      { ...podOf(service, data.get(name) ?? null), ...upgradeOf(members), ...backupOf(members) },
    ]);
  const support = services.filter(([name]) => !names.includes(name));
  const given = members.get('name');
  return {
    name: given ? someTextOf(given) : compose.name,
    names,
    pods: { form: 'each', pods: Object.fromEntries(pods) },
    ...(support.length > 0
      ? { support: Object.fromEntries(support.map(([name, service]) => [name, supportOf(service)])) }
      : {}),
    ...(compose.fixedAddresses ? { fixedAddresses: compose.fixedAddresses } : {}),
    ...(compose.ipv6 && { ipv6: true }),
    ports: compose.services.get(names[0] ?? '')?.ports ?? [],
    notices: started.notices,
  };
}

function upgradeOf(members: ReadonlyMap<string, Field>): Pick<PodSpec, 'upgradeTo'> {
  const image = members.get('upgrade-to');
  return image ? { upgradeTo: { name: someTextOf(image) } } : {};
}

function backupOf(members: ReadonlyMap<string, Field>): Pick<PodSpec, 'backup'> {
  const field = members.get('backup');
  if (!field) return {};
  if (!members.has('data'))
    throw invalidValue(field, 'needs the folder that a restore replaces', 'name it with data, beside backup');
  const commands = membersOf(field, ['take', 'restore']);
  const command = (key: 'take' | 'restore'): string => someTextOf(required(commands, field, key));
  return { backup: { take: command('take'), restore: command('restore') } };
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
  const entries = [...membersOf(field, nodes)];
  return new Map(entries.map(([name, path]) => [name, absoluteOf(path)]));
}

function absoluteOf(field: Field): string {
  const path = someTextOf(field);
  if (path.startsWith('/') && path !== '/') return path;
  throw invalidValue(field, `${JSON.stringify(path)} is not an absolute path in the container`);
}

export function podOf({ container, mounts, ports, healthy }: Service, data: string | null): PodSpec {
  return { ...container, ...volumesOf(mounts, data), ports, ...(healthy ? { healthy } : {}) };
}

export function supportOf({ container, mounts, healthy }: Service): ContainerSpec & Pick<PodSpec, 'healthy'> {
  return { ...container, ...volumesOf(mounts, null), ...(healthy ? { healthy } : {}) };
}

/** The data gets its own volume, which replaces a mount of the file at the same path. */
function volumesOf(mounts: readonly Mount[], data: string | null): Pick<PodSpec, 'volumes' | 'data'> {
  const others = mounts.filter(({ target }) => target !== data).map(mountText);
  return {
    ...(others.length > 0 ? { volumes: others } : {}),
    ...(data === null ? {} : { data: { path: data } }),
  };
}

function filesOf(field: Field): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...entriesOf(field)].map(([path, text]) => {
      if (path.startsWith('/')) return [path, textOf(text)];
      throw invalidKey(text, `${JSON.stringify(path)} is not an absolute path in the container`);
    }),
  );
}

function withPorts(pods: DescribedSystem['pods'], ports: readonly number[]): DescribedSystem['pods'] {
  const more = (pod: PodSpec): PodSpec => ({ ...pod, ports: [...new Set([...pod.ports, ...ports])] });
  if (pods.form === 'alike') return { ...pods, pod: more(pods.pod) };
  return {
    form: 'each',
    pods: Object.fromEntries(Object.entries(pods.pods).map(([name, pod]) => [name, more(pod)])),
  };
}

/** The folder of this file. */
export function folderOf(file: string): string {
  return dirname(resolve(file));
}
