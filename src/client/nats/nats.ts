/**
 * The protocol of NATS with JetStream, spoken to one server, which passes requests on to the leader of the stream.
 */
import { z } from 'zod';
import { isJsonObject, type JsonObject, parseJsonObject } from '../../base/json-object.ts';
import type { Role } from '../../history/event.ts';
import { connectedClient } from '../connected-client.ts';
import { getOnce } from '../http-connection.ts';
import { atFirstNode, type ClusterContext, type NodeContext, type Protocol, portOf } from '../protocol.ts';
import { ask, operations } from './client.ts';
import { openConnection } from './connection.ts';
import { configurationOf, streamOf, streams } from './streams.ts';

export const natsPorts = { client: 4222, monitoring: 8222 } as const;

const settings = z.strictObject({
  reads: z
    .enum(['confirmed', 'leader', 'direct'])
    .default('confirmed')
    .describe(
      'how lin-kv reads: from the leader of the stream, and confirmed by a majority; from the leader alone; from any replica',
    ),
  replicas: z
    .enum(['3', '1'])
    .default('3')
    .describe('how many servers have a copy of the stream, if there are so many'),
});
export type NatsSettings = z.output<typeof settings>;

export const natsProtocol = {
  name: 'nats',
  summary: 'NATS with JetStream: key-value buckets and streams',
  settings,
  workloads: () => Object.keys(streams),
  ports: [natsPorts.client, natsPorts.monitoring],
  ready: context => monitored(context, '/healthz?js-enabled-only=true').then(() => null),
  prepare,
  async connect(context) {
    const connection = await openConnection(portOf(context, natsPorts.client));
    return connectedClient({ connection, workload: context.workload, reads: context.settings.reads }, operations);
  },
  role,
} satisfies Protocol<typeof settings>;

export function replicaCount({ nodes, settings: { replicas } }: ClusterContext<NatsSettings>): number {
  return Math.min(nodes.length, Number(replicas));
}

/** Creates the stream. Where it exists with another configuration, this is an error. */
async function prepare(context: ClusterContext<NatsSettings>): Promise<void> {
  const { workload } = context;
  using connection = await openConnection(portOf(atFirstNode(context), natsPorts.client));
  const configuration = configurationOf(workload, replicaCount(context));
  await ask(connection, `STREAM.CREATE.${streamOf(workload).name}`, configuration);
}

/** Null when the stream has a leader and all its replicas are up to date; otherwise what is missing. */
export async function streamMisses(context: ClusterContext<unknown>): Promise<string | null> {
  using connection = await openConnection(portOf(atFirstNode(context), natsPorts.client));
  const { cluster } = await ask(connection, `STREAM.INFO.${streamOf(context.workload).name}`);
  const { leader, replicas = [] } = (cluster ?? {}) as {
    readonly leader?: string;
    readonly replicas?: readonly JsonObject[];
  };
  if (context.nodes.length > 1 && !leader) return 'the stream has no leader';
  const behind = replicas.find(({ current }) => current !== true);
  return behind ? `${String(behind['name'])} is not up to date` : null;
}

/** What the server itself believes of the stream; its leader may be told later than others that it was replaced. */
async function role(context: NodeContext<unknown>): Promise<Role> {
  const { server_name: own } = await monitored(context, '/varz');
  const cluster = (await ownReplica(context))?.['cluster'];
  return { leads: isJsonObject(cluster) && cluster['leader'] === own };
}

/** The stream as this server has it, if it has a replica. */
export async function ownReplica(context: NodeContext<unknown>): Promise<JsonObject | undefined> {
  const { account_details: accounts } = await monitored(context, '/jsz?streams=true');
  const details = (Array.isArray(accounts) ? (accounts as readonly JsonObject[]) : []).flatMap(
    account => (account['stream_detail'] as readonly JsonObject[] | undefined) ?? [],
  );
  return details.find(({ name }) => name === streamOf(context.workload).name);
}

export async function monitored(context: NodeContext<unknown>, path: string): Promise<JsonObject> {
  const { status, body } = await getOnce(portOf(context, natsPorts.monitoring), path);
  const answer = parseJsonObject(body);
  if (status !== 200 || !answer)
    throw new Error(`${context.node} answers ${path} with ${status}: ${body.slice(0, 100)}`);
  return answer;
}
