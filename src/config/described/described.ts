/**
 * Reads the description of a user's own system: an image for all nodes, or a compose file, and a client.
 */

import { mapValues, withoutUndefined } from '../../base/json-object.ts';
import type { NodeName } from '../../base/names.ts';
import type { PodSpec } from '../../runtime/docker/spec.ts';
import type { DescribedChoice, DescribedSystem } from '../../system/described/described.ts';
import { containerKeys } from '../compose/service.ts';
import type { FileContext } from '../forms.ts';
import {
  entriesOf,
  type Field,
  invalidKey,
  invalidValue,
  memberOf,
  membersOf,
  oneOrMore,
  optional,
  required,
  someTextOf,
} from '../yaml/field.ts';
import { clientHint, clientOf, readyDeadlineOf, readyOf, workloadsOf } from './client.ts';
import { connectionOf } from './connection.ts';
import { composeNodes, imageNodes, runningNodes } from './nodes.ts';
import { primaryOf } from './primary.ts';
import { readyWithVariables, withVariables } from './request-variables.ts';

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
  'connection',
  'data',
  'upgrade-to',
  'backup',
  'ready',
  'primary',
  'setup',
  'workloads',
] as const;
const imageKeys = [...containerKeys, 'files'] as const;

export const describedKeys = ['compose', ...commonKeys, ...imageKeys] as const;

/** What a program may write for a described system. The values are checked when they are read. */
export type DescribedInput = { readonly [K in (typeof describedKeys)[number]]?: unknown };

/** Reads the map at `system:`. Throws an error with the place of the first mistake. */
export function describedOf(field: Field, context: FileContext): Described {
  const { environment } = context;
  const members = entriesOf(field);
  const byCompose = members.has('compose');
  const isRunning = !byCompose && !members.has('image') && !members.has('build');
  if (isRunning && !members.has('client')) {
    throw invalidValue(field, 'needs image, build or compose', 'image: NAME, build: FOLDER, compose: FILE');
  }
  const misplaced = byCompose && imageKeys.find(key => members.has(key));
  if (misplaced) {
    const message = `${misplaced} cannot be combined with compose: write it in the compose file`;
    throw invalidKey(memberOf(field, misplaced), message);
  }
  const present = membersOf(field, [...commonKeys, ...(byCompose ? ['compose'] : isRunning ? [] : imageKeys)]);
  const read = isRunning ? runningNodes : byCompose ? composeNodes : imageNodes;
  const nodes = read(present, field, context);
  const clientField = required(present, field, 'client', clientHint);
  const written = clientOf(clientField, nodes.ports, context);
  const client =
    written.type === 'http' ? { ...written, http: withVariables(written.http, clientField, environment) } : written;
  const setup = optional(present, 'setup', oneOrMore)?.map(someTextOf);
  const ready = optional(present, 'ready', each => {
    const asked = readyOf(each, client, nodes.ports);
    return asked && readyWithVariables(asked, each, environment);
  });
  const readyDeadlineMs = optional(present, 'ready', readyDeadlineOf);
  const primary = optional(present, 'primary', each => {
    const asked = primaryOf(each, written, nodes.ports);
    return asked === 'client' ? asked : withVariables(asked, each, environment);
  });
  if (!isRunning && client.type === 'command' && nodes.ports.length === 0 && !ready) {
    const hint = byCompose ? 'add expose: [7000] to each of its services' : 'add ports: [7000] next to client';
    throw invalidValue(clientField, 'the client program cannot reach the store, because no port is declared', hint);
  }
  const described: DescribedSystem = {
    ...nodes.containers,
    pods: withPorts(nodes.containers.pods, [
      ...(client.type === 'http' ? [client.http.port] : []),
      ...(client.type === 'built-in' ? client.ports : []),
      ...(ready ? [ready.port] : []),
      ...(typeof primary === 'object' ? [primary.port] : []),
    ]),
    client,
    ...withoutUndefined({ connection: connectionOf(field, context), ready, primary, setup, readyDeadlineMs }),
    workloads: workloadsOf(present.get('workloads'), client, field),
  };
  const choice = environment.storedByName({ name: nodes.name, bugs: [], described });
  return { choice, nodes: nodes.names, notices: nodes.notices, ...(isRunning && { isRunning }) };
}

function withPorts(pods: DescribedSystem['pods'], ports: readonly number[]): DescribedSystem['pods'] {
  const more = (pod: PodSpec): PodSpec => ({ ...pod, ports: [...new Set([...pod.ports, ...ports])] });
  if (pods.form === 'alike') return { ...pods, pod: more(pods.pod) };
  return { form: 'each', pods: mapValues(pods.pods, more) };
}
