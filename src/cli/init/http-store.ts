/** Learns the client and the `primary` rule of an HTTP store from its temporary containers. No other address gets a request. */
import { OrdealError } from '../../base/errors.ts';
import { mapValues } from '../../base/json-object.ts';
import { withDeadline } from '../../base/time.ts';
import { HttpConnection, type HttpRequest } from '../../client/http-connection.ts';
import { asItIs, type Encode, encodingOfBody } from '../../client/http-request.ts';
import type { DockerCluster } from '../../runtime/docker/cluster.ts';
import { type Candidate, stemOf } from './candidates.ts';
import type { FoundProject } from './compose-system.ts';
import type { Example } from './curl/examples.ts';
import { learnClient, type Send } from './curl/learn.ts';
import { inBase64 } from './curl/templates.ts';
import { layoutOf } from './layout.ts';
import type { ObserveOptions } from './observe.ts';
import { findPrimaryRule } from './primary-rule.ts';

/** The port in the examples, which may be a published one, tells which services get the clients. */
export function withExamples(project: FoundProject, examples: readonly Example[]): FoundProject {
  const [first] = examples;
  if (!first) return project;
  // Reports a missing variable before anything is started.
  for (const example of examples) expanded(example, { ...project, examples });
  const { candidates } = project;
  const inside = candidates.map(
    ({ service }) => service.ports[service.container.publishedPorts?.indexOf(first.port) ?? -1],
  );
  const port = inside.find(Boolean) ?? first.port;
  const declaring = candidates.filter(({ ports, isTool }) => ports.includes(port) && !isTool);
  const peers = declaring.length > 0 ? declaring : layoutOf(candidates).front;
  const isAsked = (each: Candidate): boolean =>
    declaring.includes(each) ||
    (!each.isAuxiliary && each.ports.length === 0 && peers.some(({ name }) => stemOf(name) === stemOf(each.name)));
  return {
    ...project,
    examples,
    candidates: candidates.map(each => (isAsked(each) ? { ...each, port, isAsked: true, isAuxiliary: false } : each)),
  };
}

export async function learnStore(
  project: FoundProject,
  cluster: DockerCluster,
  options: ObserveOptions,
): Promise<FoundProject> {
  const { clock, signal, onProgress } = options;
  const nodes = layoutOf(project.candidates).front.map(({ name, port = 80, tls }) => {
    const send: Send = async request => {
      try {
        await using connection = new HttpConnection({
          endpoint: cluster.endpoint(name, port),
          clock,
          ...(tls && { tls: { insecure: true } }),
        });
        return await withDeadline({ clock, signal, deadlineMs: 6_000, what: name }, stop =>
          connection.exchange(expanded(request, project), stop),
        );
      } catch (error) {
        signal.throwIfAborted();
        return { status: 599, headers: {}, body: `no response from ${name}:${port}: ${(error as Error).message}` };
      }
    };
    return { node: name, address: cluster.nodes.find(node => node.name === name)?.address ?? '', send };
  });
  onProgress('trying the curl examples');
  const learned = await learnClient(project.examples ?? [], { ...options, nodes: nodes.map(({ send }) => send) });
  return { ...project, learned, primary: await findPrimaryRule(nodes, learned.unused) };
}

/** With the login and the values of variables. */
function expanded({ method, path, headers, body }: HttpRequest, { environment, examples }: FoundProject): HttpRequest {
  const fill = (text: string, encode: Encode = asItIs): string =>
    text.replaceAll(/\$\{(\w+)\}/g, (_, name: string) => {
      const value = environment.lookup(name) ?? environment.fromFiles(name);
      if (value !== undefined) return encode(value);
      throw new OrdealError(`an example uses the variable ${name}, which is not set`, {
        code: 'INVALID_CURL',
        hint: `set ${name}`,
      });
    });
  const login = examples?.find(each => each.login)?.login;
  return {
    method,
    path: fill(path, encodeURIComponent),
    headers: {
      ...(login && { authorization: `Basic ${inBase64(fill(login))}` }),
      ...mapValues(headers, text => fill(text)),
    },
    body: body && fill(body, encodingOfBody(body, headers)),
  };
}
