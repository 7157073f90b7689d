/**
 * Connects the clients that a configuration defines itself: a program, or declared HTTP requests.
 */
import type { NodeName } from '../../base/names.ts';
import type { Client } from '../../client/client.ts';
import { commandClient } from '../../client/command.ts';
import type { DeclaredConnection } from '../../client/declared-connection.ts';
import { type HttpClientSpec, httpClient } from '../../client/http.ts';
import { type ConnectContext, portOf } from '../../client/protocol.ts';
import { advertisedNode } from '../../client/routing.ts';
import type { Endpoint } from '../../runtime/docker/spec.ts';
import type { Program } from '../../runtime/processes/program.ts';

export interface OwnClientContext extends ConnectContext<unknown> {
  readonly portsOf: (node: NodeName) => readonly number[];
  readonly declared: DeclaredConnection | undefined;
}

/** Starts a process for the client. It gets the paths of the TLS files, since many libraries take nothing else. */
export async function connectProgram(program: Program, context: OwnClientContext): Promise<Client> {
  const { node, nodes, process, workload, clock, connection, declared } = context;
  const endpointsOf = (name: NodeName): Readonly<Record<string, string>> =>
    Object.fromEntries(
      context.portsOf(name).map(inside => {
        const { host, port } = context.endpoint(name, inside);
        return [inside, `${host}:${port}`];
      }),
    );
  return await commandClient({
    pipe: context.spawn(`client-${process}`, program),
    clock,
    hello: {
      process,
      node,
      workload,
      endpoints: endpointsOf(node),
      nodes: Object.fromEntries(nodes.map(name => [name, endpointsOf(name)])),
      connection: { ...connection, tls: declared?.tls },
    },
  });
}

export function connectHttp(http: HttpClientSpec, context: OwnClientContext): Promise<Client> {
  const options = portOf(context, http.port);
  const redirected = (to: URL): Endpoint | null => {
    const port = Number(to.port) || (to.protocol === 'https:' ? 443 : 80);
    // A server builds a redirect to itself from the Host header.
    const own = [`${options.endpoint.host}:${options.endpoint.port}`, http.headers['host'], http.headers['Host']];
    if (own.includes(`${to.hostname}:${port}`) || own.includes(to.host)) return null;
    const node = advertisedNode(context, { host: to.hostname, port });
    return node === context.node
      ? null
      : context.endpoint(node, context.portsOf(node).includes(port) ? port : http.port);
  };
  return httpClient(http, { ...options, empty: context.empty, redirected });
}

export function httpLoginProblem(http: HttpClientSpec, { user, password }: DeclaredConnection): string | null {
  const hasHeader = Object.keys(http.headers).some(name => name.toLowerCase() === 'authorization');
  return hasHeader && (user ?? password) ? 'user and password cannot be combined with an authorization header' : null;
}
