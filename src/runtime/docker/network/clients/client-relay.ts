/**
 * Delays the traffic of clients and limits its bandwidth, on any kernel and any engine: clients connect to local ports, and each
 * connection is relayed to its node. Only runs that need it have a relay.
 *
 * How it can mislead: it acts on the data of TCP connections, not on packets. A handshake is not delayed, jitter reorders nothing,
 * and a connection to a dead node opens and is then reset. Clients that run in containers bypass it.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { present } from '../../../../base/assert.ts';
import type { NodeName } from '../../../../base/names.ts';
import type { Random } from '../../../../base/random.ts';
import type { Clock } from '../../../../base/time.ts';
import { everyClient, type Link, type Network } from '../../../cluster.ts';
import { linkName } from '../../../link/link-state.ts';
import type { Endpoint } from '../../spec.ts';
import { carry } from './carry.ts';
import { SlowLink } from './slow-link.ts';

export interface RelayOptions {
  /** The ports of each node that clients use. */
  readonly ports: ReadonlyMap<NodeName, readonly number[]>;
  /** Where the node itself is reached. */
  readonly endpoint: (node: NodeName, port: number) => Endpoint;
  readonly clock: Clock;
  readonly random: Random;
}

const socketOptions = { noDelay: true, allowHalfOpen: true };

export class ClientRelay implements Disposable {
  private readonly options: RelayOptions;
  private readonly links = new Map<string, SlowLink>();
  private readonly servers = new Map<string, Server>();
  private readonly sockets = new Set<Socket>();

  static async start(options: RelayOptions): Promise<ClientRelay> {
    const relay = new ClientRelay(options);
    try {
      for (const [node, ports] of options.ports) for (const port of new Set(ports)) await relay.listen(node, port);
      return relay;
    } catch (error) {
      relay[Symbol.dispose]();
      throw error;
    }
  }

  private constructor(options: RelayOptions) {
    this.options = options;
    for (const node of options.ports.keys())
      for (const name of [requestsTo(node), responsesOf(node)].map(linkName))
        this.links.set(name, new SlowLink(options.clock, options.random.fork('relay', name)));
  }

  /** Null for a port that is not relayed. */
  endpoint(node: NodeName, port: number): Endpoint | null {
    const server = this.servers.get(`${node}:${port}`);
    return server ? { host: '127.0.0.1', port: (server.address() as AddressInfo).port, proxied: true } : null;
  }

  /** The network with the effects of the relay. It must itself ignore delay and bandwidth on the links of clients. */
  addedTo(network: Network): Network {
    return {
      apply: rules => {
        for (const [name, link] of this.links) link.apply(rules.filter(rule => linkName(rule) === name));
        return network.apply(rules);
      },
      counters: async link => ({ ...(await network.counters(link)), ...this.links.get(linkName(link))?.counts }),
      ...(network.probe && { probe: network.probe.bind(network) }),
    };
  }

  private async listen(node: NodeName, port: number): Promise<void> {
    const server = createServer(socketOptions, client => this.relay(client, node, port));
    this.servers.set(`${node}:${port}`, server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
  }

  private relay(client: Socket, node: NodeName, port: number): void {
    const target = this.options.endpoint(node, port);
    const store = connect({ ...socketOptions, host: target.host, port: target.port });
    for (const socket of [client, store]) {
      this.sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => this.sockets.delete(socket));
    }
    const over = (link: Link): SlowLink => present(this.links.get(linkName(link)));
    void carry({ from: client, to: store, port, link: over(requestsTo(node)) });
    void carry({ from: store, to: client, port, link: over(responsesOf(node)) });
  }

  [Symbol.dispose](): void {
    for (const server of this.servers.values()) server.close();
    this.servers.clear();
    for (const socket of this.sockets) socket.destroy();
    for (const link of this.links.values()) link.apply([]);
  }
}

function requestsTo(node: NodeName): Link {
  return { from: everyClient, to: node };
}

function responsesOf(node: NodeName): Link {
  return { from: node, to: everyClient };
}
