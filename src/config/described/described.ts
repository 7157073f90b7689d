/**
 * Reads the description of a user's own system: an image for all nodes, or a compose file, and a client.
 */

import { withoutUndefined } from '../../base/json-object.ts';
import type { NodeName } from '../../base/names.ts';
import type { DescribedChoice, DescribedSystem } from '../../system/described/described.ts';
import { containerKeys } from '../compose/service.ts';
import type { FileContext } from '../forms.ts';
import { entriesOf, type Field, invalidKey, invalidValue, memberOf, membersOf, required } from '../yaml/field.ts';
import { clientHint, clientOf, workloadsOf } from './client.ts';
import { connectionOf } from './connection.ts';
import { endpointKeys, endpointsChoice } from './endpoints.ts';
import { groupKeys } from './groups.ts';
import { layoutOf, usualPorts } from './layout.ts';
import { composeNodes, imageNodes, runningNodes } from './nodes.ts';
import { withVariables } from './request-variables.ts';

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

const commonKeys = ['name', 'groups', ...groupKeys, 'client', 'connection', 'workloads'] as const;
const imageKeys = [...containerKeys.filter(key => key !== 'ports'), 'files'] as const;

export const describedKeys = ['compose', ...commonKeys, ...imageKeys, ...endpointKeys] as const;

/** What a program may write for a described system. The values are checked when they are read. */
export type DescribedInput = { readonly [K in (typeof describedKeys)[number]]?: unknown };

/** Reads the map at `system:`. Throws an error with the place of the first mistake. */
export function describedOf(field: Field, context: FileContext): Described {
  const { environment } = context;
  const members = entriesOf(field);
  if (members.has('endpoints')) {
    const choice = endpointsChoice(field, context, describedKeys);
    return {
      choice,
      nodes: Object.keys(choice.described.endpoints?.addresses ?? {}),
      notices: [],
    };
  }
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
  if (members.has('groups') && !byCompose && !isRunning) {
    throw invalidKey(
      memberOf(field, 'groups'),
      'groups needs a compose file, with a service for each node',
      'compose: compose.yaml',
    );
  }
  const present = membersOf(field, [...commonKeys, ...(byCompose ? ['compose'] : isRunning ? [] : imageKeys)]);
  const read = isRunning ? runningNodes : byCompose ? composeNodes : imageNodes;
  const nodes = read(present, field, context);
  const clientField = required(present, field, 'client', clientHint);
  const ports = usualPorts(nodes);
  const written = clientOf(clientField, ports, context);
  const client =
    written.type === 'http' ? { ...written, http: withVariables(written.http, clientField, environment) } : written;
  const clientPorts = [
    ...(client.type === 'http' ? [client.http.port] : []),
    ...(client.type === 'built-in' ? client.ports : []),
  ];
  const layout = layoutOf(nodes, { client: written, clientPorts, environment });
  const { ready } = layout.described.groups?.find(({ clients }) => clients) ?? layout.described;
  if (!isRunning && client.type === 'command' && ports.length === 0 && !ready) {
    const hint = byCompose ? 'add expose: [7000] to each of its services' : 'add ports: [7000] next to client';
    throw invalidValue(clientField, 'the client program cannot reach the store, because no port is declared', hint);
  }
  const described: DescribedSystem = {
    ...nodes.containers,
    ...layout.described,
    client,
    ...withoutUndefined({ connection: connectionOf(field, client, context) }),
    workloads: workloadsOf(present.get('workloads'), client, field),
  };
  const choice = environment.storedByName({ name: nodes.name, bugs: [], described });
  return {
    choice,
    nodes: layout.nodes,
    notices: [...nodes.notices, ...layout.notices],
    ...(isRunning && { isRunning }),
  };
}
