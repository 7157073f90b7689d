/** Reads how the nodes of one group are reached, checked and maintained. */
import { isJsonObject, withoutUndefined } from '../../base/json-object.ts';
import type { NodeName } from '../../base/names.ts';
import type { DescribedClient } from '../../system/described/described.ts';
import type { DescribedMembership } from '../../system/described/membership.ts';
import type { GroupTraits, PortsByNode } from '../../system/described/traits.ts';
import type { UserEnvironment } from '../environment/user-environment.ts';
import {
  booleanOf,
  type Field,
  invalidValue,
  type Members,
  membersOf,
  oneOrMore,
  optional,
  portOf,
  required,
  someTextOf,
} from '../yaml/field.ts';
import { readyDeadlineOf, readyOf } from './client.ts';
import { filesOf } from './maintenance.ts';
import { commandOf, maintenanceOf } from './maintenance-tasks.ts';
import { primaryOf } from './primary.ts';
import { readyWithVariables, withVariables } from './request-variables.ts';

export interface TraitsContext {
  /** As written, without variables. Null for a group without clients. */
  readonly client: DescribedClient | null;
  /** Those of the group's first node. */
  readonly ports: readonly number[];
  readonly environment: UserEnvironment;
}

export function traitsOf(members: Members, context: TraitsContext): GroupTraits {
  return withoutUndefined({
    ...optional(members, 'ready', field => readinessOf(field, context)),
    ...optional(members, 'primary', field => leadershipOf(field, context)),
    readyDeadlineMs: optional(members, 'ready', readyDeadlineOf),
    setup: optional(members, 'setup', oneOrMore)?.map(someTextOf),
    formed: optional(members, 'formed', someTextOf),
    membership: optional(members, 'membership', field => membershipOf(field, members)),
    maintenance: optional(members, 'maintenance', maintenanceOf),
  });
}

/** Reads `7001`, `[7001, 8001]`, or either of them for every node by name. */
export function nodePortsOf(field: Field, nodes: readonly NodeName[]): PortsByNode {
  if (nodes.length === 0) throw invalidValue(field, 'needs the names of the nodes', 'nodes: [a, b, c]');
  const byNode = isJsonObject(field.value) ? membersOf(field, nodes) : null;
  return Object.fromEntries(
    nodes.map(node => {
      const own = byNode ? required(byNode, field, node, 'give the ports of every node') : field;
      const ports = oneOrMore(own).map(portOf);
      if (ports.length === 0) throw invalidValue(own, 'must contain a port');
      return [node, ports];
    }),
  );
}

function readinessOf(field: Field, { client, ports, environment }: TraitsContext): GroupTraits {
  const readyCommand = commandIn(field, ['within']);
  if (readyCommand !== null) return { readyCommand };
  const ready = readyOf(field, client, ports);
  return ready ? { ready: readyWithVariables(ready, field, environment) } : {};
}

function leadershipOf(field: Field, { client, ports, environment }: TraitsContext): GroupTraits {
  const primaryCommand = commandIn(field, []);
  if (primaryCommand !== null) return { primaryCommand };
  const asked = primaryOf(field, client, ports);
  return { primary: asked === 'client' ? asked : withVariables(asked, field, environment) };
}

function commandIn(field: Field, otherKeys: readonly string[]): string | null {
  if (!isJsonObject(field.value) || !('command' in field.value)) return null;
  return someTextOf(required(membersOf(field, ['command', ...otherKeys]), field, 'command'));
}

function membershipOf(field: Field, group: Members): DescribedMembership {
  if (!group.has('data'))
    throw invalidValue(field, 'needs the folder that a replaced member loses', 'set data next to membership');
  const steps = membersOf(field, ['list', 'drain', 'stop-first', 'remove', 'files', 'add', 'replicate', 'spares']);
  return {
    list: commandOf(required(steps, field, 'list', 'a command that prints the names or addresses of the members')),
    remove: commandOf(required(steps, field, 'remove', 'a command that removes $ORDEAL_MEMBER from the cluster')),
    ...withoutUndefined({
      drain: optional(steps, 'drain', commandOf),
      stopsFirst: optional(steps, 'stop-first', booleanOf),
      files: optional(steps, 'files', filesOf),
      add: optional(steps, 'add', commandOf),
      replicate: optional(steps, 'replicate', commandOf),
      spares: optional(steps, 'spares', booleanOf),
    }),
  };
}
