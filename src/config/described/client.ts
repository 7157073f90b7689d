/**
 * The client of a described system, its check whether a node is ready, and the workloads that it can run.
 */
import { parseDurationMs, whyNoDuration } from '../../base/duration.ts';
import { isJsonObject } from '../../base/json-object.ts';
import { clientWorkloads, workloadByName } from '../../workloads/catalogue.ts';
import type { DescribedClient } from '../../system/described/described.ts';
import type { DescribedReady } from '../../system/described/ready.ts';
import { wordsOf } from '../compose/service.ts';
import type { FileContext } from '../forms.ts';
import {
  elementsOf,
  type Field,
  invalidKey,
  invalidValue,
  memberOf,
  membersOf,
  oneOrMore,
  optional,
  placeOf,
  portOf,
  required,
  someTextOf,
  textOf,
  wholeNumberOf,
  withPlace,
} from '../yaml/field.ts';
import { grpcClientOf } from './grpc-client.ts';
import { httpClientOf, workloadsFor } from './http-client.ts';

export const clientHint =
  'client: etcd (a built-in system), {port, functions} (HTTP), {proto, port, functions} (gRPC), or {command: [...]}';

/** Reads a client: the name of a built-in system, `{command}`, or HTTP requests. `ports` are those of a node. */
export function clientOf(field: Field, ports: readonly number[], { directory }: FileContext): DescribedClient {
  if (!isJsonObject(field.value)) return { type: 'built-in', system: someTextOf(field), ports, directory };
  const misplaced = ['user', 'password', 'database', 'connection']
    .map(key => memberOf(field, key))
    .find(({ value }) => value !== undefined);
  if (misplaced) throw invalidKey(misplaced, 'write connection: {user, password, database, tls} next to client');
  if ('command' in field.value) {
    const command = wordsOf(required(membersOf(field, ['command']), field, 'command'));
    if (command.length === 0) throw invalidValue(field, 'the command is empty');
    return { type: 'command', command, directory };
  }
  if ('system' in field.value) {
    const members = membersOf(field, ['system', 'ports', 'tls']);
    return {
      type: 'built-in',
      system: someTextOf(required(members, field, 'system')),
      ports: optional(members, 'ports', elementsOf)?.map(portOf) ?? ports,
      directory,
    };
  }
  return { type: 'http', http: ('proto' in field.value ? grpcClientOf : httpClientOf)(field, directory) };
}

/**
 * Reads when a node is ready: `8080` (the port accepts connections), `/health` (it answers with 200), or a map:
 * `{http: /health, port: 8080, status: [200]}`, `{tcp: 8080}`. Undefined for a map that only says how long it may take.
 */
export function readyOf(
  field: Field,
  client: DescribedClient | null,
  ports: readonly number[],
): DescribedReady | undefined {
  const usual = client?.type === 'http' ? client.http.port : ports[0];
  const portFor = (given: Field | undefined): number => {
    if (given) return portOf(given);
    if (usual === undefined) throw invalidValue(field, 'needs a port', '{http: /health, port: 8080}');
    return usual;
  };
  if (typeof field.value === 'number' || /^\d+$/.test(String(field.value))) return { type: 'tcp', port: portOf(field) };
  if (typeof field.value === 'string') {
    return { type: 'http', port: portFor(undefined), path: urlPath(field), status: [200] };
  }
  const members = membersOf(field, ['http', 'tcp', 'port', 'status', 'command', 'within']);
  if (members.size === 1 && members.has('within')) return undefined;
  const [http, tcp, port, status] = ['http', 'tcp', 'port', 'status'].map(key => members.get(key));
  if (tcp) {
    const other = http ?? port ?? status;
    if (other) throw invalidKey(other, `${String(other.path.at(-1))} cannot be combined with tcp`);
    return { type: 'tcp', port: portOf(tcp) };
  }
  if (!http) throw invalidValue(field, 'needs http or tcp', 'ready: /health, or ready: 8080');
  return {
    type: 'http',
    port: portFor(port),
    path: urlPath(http),
    status: status ? oneOrMore(status).map(element => wholeNumberOf(element, { low: 100, high: 599 })) : [200],
  };
}

/** Reads how long a node may take to get ready: `ready: {within: 2m}`. Undefined when nothing is said. */
export function readyDeadlineOf(field: Field): number | undefined {
  const within = memberOf(field, 'within');
  if (within.value === undefined) return undefined;
  const durationMs = parseDurationMs(someTextOf(within));
  if (durationMs !== null && durationMs > 0) return durationMs;
  throw invalidValue(within, `${JSON.stringify(within.value)} ${whyNoDuration(someTextOf(within))}`, 'write 45s or 2m');
}

function urlPath(field: Field): string {
  const text = someTextOf(field);
  if (text.startsWith('/')) return text;
  throw invalidValue(field, `${JSON.stringify(text)} is not a path`, '/health');
}

/** The workloads that the file names, or all whose operations the client supports. Empty for a built-in client. */
export function workloadsOf(field: Field | undefined, client: DescribedClient, owner: Field): readonly string[] {
  const spoken = client.type === 'http' ? workloadsFor(Object.keys(client.http.functions)) : null;
  if (field) {
    return elementsOf(field).map(element => {
      const { name, functions } = withPlace(placeOf(element), () => workloadByName(textOf(element)));
      if (client.type !== 'http' || functions.every(f => f in client.http.functions)) return name;
      throw invalidValue(element, `${name} needs ${functions.join(', ')}`, 'declare them in client.functions');
    });
  }
  if (client.type === 'built-in') return [];
  if (spoken === null) return ['lin-kv', ...clientWorkloads.map(({ name }) => name).filter(name => name !== 'lin-kv')];
  if (spoken.length > 0) return spoken;
  const needs = clientWorkloads.map(({ name, functions }) => `${name}: ${functions.join(', ')}`).join('; ');
  throw invalidValue(memberOf(owner, 'client', 'functions'), 'do not match the operations of any workload', needs);
}
