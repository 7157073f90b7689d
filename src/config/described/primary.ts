/**
 * Reads how it is known which node leads: `primary: {request: 'GET /status', json: {$.role: leader}}`, or `primary: client`,
 * which asks the client program.
 */
import type { HttpClientSpec } from '../../client/http.ts';
import type { DescribedClient } from '../../system/described/described.ts';
import { type Field, invalidValue, membersOf, optional, portOf, required } from '../yaml/field.ts';
import { answerOf, requestOf } from './http-client.ts';

const hint = "primary: {request: 'GET /status', json: {$.role: leader}}";

/** Port and headers are those of an HTTP client unless the field says otherwise; the port may also be the first of the node. */
export function primaryOf(
  field: Field,
  client: DescribedClient | null,
  ports: readonly number[],
): 'client' | HttpClientSpec {
  if (field.value === 'client') {
    if (client?.type === 'command') return 'client';
    throw invalidValue(field, 'only a client program can be queried for the leader', hint);
  }
  const members = membersOf(field, ['request', 'port', 'status', 'json', 'body', 'command']);
  const request = requestOf(required(members, field, 'request', hint));
  const http = client?.type === 'http' ? client.http : null;
  const port = optional(members, 'port', portOf) ?? http?.port ?? ports[0];
  if (port === undefined) throw invalidValue(field, 'needs a port', 'port: 8080');
  return {
    port,
    ...(http?.tls && http.port === port ? { tls: http.tls } : {}),
    headers: http?.headers ?? {},
    functions: { role: [{ ...request, outcomes: [{ outcome: 'ok', ...answerOf(members, field) }] }] },
  };
}
