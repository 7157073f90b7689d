/**
 * Reads how it is known which node leads: `primary: {request: 'GET /status', json: {$.role: leader}}`, or `primary: client`,
 * which asks the client program.
 */
import type { HttpClientSpec } from '../../client/http.ts';
import type { DescribedClient } from '../../system/described/described.ts';
import { type Field, invalidValue, memberOf, membersOf, optional, portOf, required } from '../yaml/field.ts';
import { grpcDialect } from './grpc-client.ts';
import { answerOf, httpDialect } from './http-client.ts';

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
  const request = required(members, field, 'request', hint);
  const http = client?.type === 'http' ? client.http : null;
  const port = optional(members, 'port', portOf) ?? http?.port ?? ports[0];
  if (port === undefined) throw invalidValue(field, 'needs a port', 'port: 8080');
  // A gRPC store may report its leader over HTTP.
  const isHttp = typeof request.value === 'string' ? request.value.includes(' ') : memberOf(request, 'path').value;
  const grpc = isHttp ? undefined : http?.grpc;
  const dialect = grpc ? grpcDialect(grpc) : httpDialect;
  const step = { ...dialect.requestOf(request), outcomes: [answerOf(members, field, 'ok', dialect)] };
  dialect.check?.(step, field);
  return {
    port,
    ...(http?.tls && http.port === port ? { tls: http.tls } : {}),
    ...(grpc && { grpc }),
    headers: http?.headers ?? {},
    functions: { role: [step] },
  };
}
