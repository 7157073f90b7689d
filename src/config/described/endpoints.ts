/** Reads a system that is given by the addresses of a running store. */
import { present } from '../../base/assert.ts';
import { isJsonObject, withoutUndefined } from '../../base/json-object.ts';
import { parseAdvertised } from '../../client/routing.ts';
import { namesIn } from '../../fault/target.ts';
import type { DescribedChoice, DescribedSystem } from '../../system/described/stored.ts';
import type { DescribedEndpoints } from '../../system/endpoints/stored.ts';
import type { FileContext } from '../forms.ts';
import {
  booleanOf,
  entriesOf,
  type Field,
  invalidKey,
  invalidValue,
  membersOf,
  oneOrMore,
  optional,
  portOf,
  required,
  someTextOf,
} from '../yaml/field.ts';
import { clientHint, clientOf, workloadsOf } from './client.ts';
import { commandFaultsOf, variablesIn } from './command-faults.ts';
import { connectionOf } from './connection.ts';
import { traitsOf } from './group-traits.ts';
import { substituted, withVariables } from './request-variables.ts';

export const endpointKeys = ['endpoints', 'faults', 'keep-data', 'namespace-header'] as const;
const keys: readonly string[] = [
  ...endpointKeys,
  'name',
  'client',
  'connection',
  'workloads',
  'ports',
  'ready',
  'primary',
  'formed',
];

/** `otherKeys` are valid for other kinds of system. */
export function endpointsChoice(field: Field, context: FileContext, otherKeys: readonly string[]): DescribedChoice {
  const { environment, directory } = context;
  for (const [key, member] of entriesOf(field)) {
    if (otherKeys.includes(key) && !keys.includes(key))
      throw invalidKey(
        member,
        `${key} cannot be combined with endpoints`,
        'ordeal does not start or manage these nodes',
      );
  }
  const members = membersOf(field, keys);
  const listed = required(members, field, 'endpoints', example);
  const addresses = addressesOf(listed, context);
  const givenPorts = optional(members, 'ports', oneOrMore)?.map(portOf);
  const ports =
    givenPorts ?? present(Object.values(addresses)[0]).flatMap(address => parseAdvertised(address).port ?? []);
  const clientField = required(members, field, 'client', clientHint);
  const written = clientOf(withPort(clientField, ports[0]), ports, context);
  if (written.type === 'command' && ports.length === 0)
    throw invalidValue(listed, 'needs ports for the client program', example);
  const header = members.get('namespace-header');
  if (header && written.type !== 'http') throw invalidKey(header, 'namespace-header needs an HTTP or gRPC client');
  const scope = header && { namespaceHeader: someTextOf(header) };
  const client =
    written.type === 'http'
      ? { ...written, http: withVariables({ ...written.http, ...scope }, clientField, environment) }
      : written;
  const traits = traitsOf(members, { client: written, ports, environment });
  const faults = optional(members, 'faults', each => commandFaultsOf(each, Object.keys(addresses))) ?? [];
  const commands = [
    ...faults.flatMap(fault => Object.values(fault.commands)),
    traits.readyCommand,
    traits.primaryCommand,
    traits.formed,
  ];
  const described: DescribedSystem = {
    pods: { form: 'each', pods: {} },
    endpoints: { addresses, ports, directory, faults, variables: variablesIn(commands.join('\n'), environment) },
    client,
    ...traits,
    ...withoutUndefined({
      connection: connectionOf(field, client, context),
      keepsData: optional(members, 'keep-data', booleanOf),
    }),
    workloads: workloadsOf(members.get('workloads'), client, field),
  };
  const name = optional(members, 'name', someTextOf) ?? (client.type === 'built-in' ? client.system : 'system');
  return environment.storedByName({ name, bugs: [], described });
}

const example = 'endpoints: [db1.example.com:5432, db2.example.com:5432]';

/** The port of an HTTP or gRPC client defaults to that of the addresses. */
function withPort(client: Field, port: number | undefined): Field {
  const { value } = client;
  return port !== undefined && isJsonObject(value) && 'functions' in value
    ? { ...client, value: { port, ...value } }
    : client;
}

function addressesOf(field: Field, context: FileContext): DescribedEndpoints['addresses'] {
  const nodes = isJsonObject(field.value)
    ? [...entriesOf(field)]
    : oneOrMore(field).map((each, index) => [`n${index + 1}`, each] as const);
  if (nodes.length === 0) throw invalidValue(field, 'must contain an address', example);
  return Object.fromEntries(
    nodes.map(([name, member]) => {
      if (!/^[a-z][\w.-]*$/i.test(name) || namesIn(name) === null)
        throw invalidKey(
          member,
          `"${name}" cannot be the name of a node`,
          'use a name such as db1 that is not a fault target',
        );
      const own = oneOrMore(member).map(each => addressOf(each, context));
      if (own.length === 0) throw invalidValue(member, 'must contain an address', example);
      return [name, own];
    }),
  );
}

/** Errors do not repeat the text, which may be a URL with a password. */
function addressOf(field: Field, { environment }: FileContext): string {
  // Each shard needs a store of its own.
  const address = environment.perShard(() => substituted(someTextOf(field), environment.lookup, field));
  if (/[/@]/.test(address))
    throw invalidValue(field, 'must be host:port, not a URL', 'put the user, password, database and tls in connection');
  const { port = 1 } = parseAdvertised(address);
  if (/^(?!\d+$)(\w[\w.-]*|\[[\da-f:.]+\])(:\d+)?$/i.test(address) && port >= 1 && port <= 65_535) return address;
  throw invalidValue(field, 'must be host or host:port', "db.example.com:5432, or '[::1]:5432'");
}
