/**
 * The optional HTTP monitoring port, which the built-in cluster enables. It shows a server's own view, even during a partition.
 */
import { isJsonObject, type JsonObject, parseJsonObject } from '../../base/json-object.ts';
import { getOnce } from '../../client/http-connection.ts';
import { streamOf } from '../../client/nats/streams.ts';
import { type NodeContext, portOf } from '../../client/protocol.ts';
import type { Role } from '../../history/event.ts';

export const monitoringPort = 8222;

/** What the server itself believes of the stream; its leader may be told later than others that it was replaced. */
export async function role(context: NodeContext<unknown>): Promise<Role> {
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
  return details.find(({ name }) => name === streamOf(context).name);
}

export async function monitored(context: NodeContext<unknown>, path: string): Promise<JsonObject> {
  const { status, body } = await getOnce(portOf(context, monitoringPort), path);
  const answer = parseJsonObject(body);
  if (status !== 200 || !answer)
    throw new Error(`${context.node} responds to ${path} with ${status}: ${body.slice(0, 100)}`);
  return answer;
}
