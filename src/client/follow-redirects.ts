/**
 * Follows the outcome "ask another node" for any client. That is not a retry, because the node did not execute the operation.
 *
 * Every operation starts at the client's own node and is recorded there, so a node that names the wrong leader keeps being tested.
 */
import type { NodeName } from '../base/names.ts';
import type { Completion } from '../history/event.ts';
import { type Client, couldNotConnect, DefiniteError } from './client.ts';
import { advertisedNode, type Resolver } from './routing.ts';

export interface Following {
  /** The node of the client. */
  readonly node: NodeName;
  readonly nodeAt: Resolver;
  readonly connect: (node: NodeName) => Promise<Client>;
}

export function followingRedirects(own: Client, options: Following): Client {
  const clients = new Map([[options.node, own]]);
  let last = own;
  let isClosed = false;

  async function clientOf(node: NodeName): Promise<Client> {
    const client = clients.get(node) ?? (await options.connect(node).catch(couldNotConnect));
    clients.set(node, client);
    if (!isClosed) return client;
    await client[Symbol.asyncDispose]();
    throw new DefiniteError('the client was closed');
  }
  const withPendingError = (): Client | undefined => [...clients.values()].find(client => client.hasPendingError);

  return {
    get ended() {
      return [...clients.values()].some(client => client.ended);
    },
    get hasPendingError() {
      return withPendingError() !== undefined;
    },
    async invoke(invocation, context) {
      const asked = [options.node];
      last = withPendingError() ?? own;
      for (;;) {
        const completion = await last.invoke(invocation, context);
        const servedBy = last === own ? undefined : asked.at(-1);
        if (completion.type === 'ok' && servedBy) return { servedBy, ...completion };
        const next = isClosed ? null : targetOf(completion, options);
        // During an election, nodes may name each other.
        if (next === null || asked.includes(next)) return completion;
        asked.push(next);
        last = await clientOf(next);
      }
    },
    transcript: () => last.transcript?.() ?? null,
    async [Symbol.asyncDispose]() {
      isClosed = true;
      await Promise.all([...clients.values()].map(async client => await client[Symbol.asyncDispose]()));
    },
  };
}

function targetOf({ type, errorCode, redirect }: Completion, options: Following): NodeName | null {
  return type === 'fail' && errorCode === 'wrong-node' && redirect ? advertisedNode(options, redirect) : null;
}
