/**
 * The selected pods as they are now, and the ways into them. Nothing here changes a pod.
 *
 * Clients connect to local ports, which stay the same when a pod gets another address. Each connection is forwarded by itself:
 * `kubectl port-forward` would end all of them when one is refused.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { present } from '../../base/assert.ts';
import { parseJsonObject } from '../../base/json-object.ts';
import type { NodeName } from '../../base/names.ts';
import { hide } from '../../base/secrets/secrets.ts';
import { withDeadline } from '../../base/time.ts';
import { type Command, type CommandOptions, type CommandResult, keptCharacters } from '../command-result.ts';
import type { Endpoint } from '../docker/spec.ts';
import { type Api, inCluster } from './api.ts';
import { addressesOf, type Container, type Pod } from './objects.ts';
import { containerIn, isNode, podsQuery, type Selection } from './selection.ts';

export class Pods implements Disposable {
  readonly api: Api;
  /** Called with each new version of a pod. */
  readonly listeners = new Set<(pod: Pod) => void>();
  private readonly selected = new Map<Selection, ReadonlyMap<NodeName, Pod>>();
  private readonly servers = new Map<string, Server>();
  private readonly connections = new Map<Socket, Pod>();

  constructor(api: Api) {
    this.api = api;
  }

  async watch(selection: Selection): Promise<void> {
    const found = await this.api.watch<Pod>(podsQuery(selection), pod => {
      // Nothing resets a connection to an address that no longer exists.
      for (const [socket, { metadata }] of this.connections)
        if (this.get(metadata.name)?.metadata.uid !== metadata.uid) socket.destroy();
      for (const listener of this.listeners) listener(pod);
    });
    this.selected.set(selection, found);
  }

  all(): readonly Pod[] {
    return [...this.selected.values()].flatMap(pods => [...pods.values()]).filter(isNode);
  }

  get(node: NodeName): Pod | undefined {
    return this.all().find(({ metadata }) => metadata.name === node);
  }

  container(node: NodeName): Container {
    for (const [selection, pods] of this.selected) {
      const pod = pods.get(node);
      if (pod) return containerIn(pod, selection);
    }
    throw new Error(`there is no pod ${node}`);
  }

  nodeAt(address: string): NodeName | null {
    return this.all().find(pod => addressesOf(pod).includes(address))?.metadata.name ?? null;
  }

  async expose(node: NodeName, port: number): Promise<void> {
    const server = createServer({ noDelay: true }, socket => {
      socket.on('error', () => undefined).on('close', () => this.connections.delete(socket));
      this.forward(socket, node, port).catch(() => socket.destroy());
    });
    this.servers.set(`${node}:${port}`, server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
  }

  endpoint(node: NodeName, port: number): Endpoint {
    const server = present(this.servers.get(`${node}:${port}`), `port ${port} of ${node} is forwarded`);
    return { host: '127.0.0.1', port: (server.address() as AddressInfo).port, proxied: true };
  }

  private async forward(socket: Socket, node: NodeName, port: number): Promise<void> {
    const pod = this.get(node);
    const [host] = addressesOf(pod);
    if (!pod || !host) throw new Error(`${node} has no address`);
    this.connections.set(socket, pod);
    if (this.api.location.context === inCluster) {
      const direct = connect({ host, port, noDelay: true }).on('error', () => socket.destroy());
      socket
        .on('close', () => direct.destroy())
        .pipe(direct)
        .pipe(socket);
      return;
    }
    using channels = await this.api.channels(`pods/${node}/portforward?ports=${port}`);
    if (socket.destroyed) return;
    socket.on('data', data => channels.send(0, data)).on('close', () => channels[Symbol.dispose]());
    // The data begins with the number of the port.
    let header = 2;
    await channels.receive((channel, data) => {
      if (channel !== 0) return;
      socket.write(data.subarray(header));
      header = Math.max(0, header - data.length);
    });
    socket.destroySoon();
  }

  /** Runs a command in the store's container. Kubernetes cannot kill it, so at the deadline it is only abandoned. */
  async run(
    node: NodeName,
    command: Command,
    deadlineMs: number,
    { signal }: CommandOptions = {},
  ): Promise<CommandResult> {
    const words = typeof command === 'string' ? ['sh', '-c', command] : command;
    using channels = await this.api.channels(execPath(node, this.container(node), words));
    let [output, status] = ['', ''];
    await withDeadline({ clock: this.api.clock, deadlineMs, signal, what: 'the command' }, () =>
      channels.receive((channel, data) => {
        if (channel === statusChannel) status += data.toString();
        else output = (output + data.toString()).slice(-2 * keptCharacters);
      }),
    ).catch(() => undefined);
    return resultOf(parseJsonObject(status), hide(output).trim().slice(-keptCharacters));
  }

  [Symbol.dispose](): void {
    for (const server of this.servers.values()) server.close();
    for (const socket of this.connections.keys()) socket.destroy();
  }
}

const statusChannel = 3;

export function execPath(node: NodeName, { name }: Pick<Container, 'name'>, words: readonly string[]): string {
  const command = words.map(word => `&command=${encodeURIComponent(word)}`).join('');
  return `pods/${node}/exec?container=${name}&stdout=1&stderr=1${command}`;
}

interface ExecStatus {
  readonly status?: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message: string }[] };
}

function resultOf(ending: ExecStatus | null | undefined, output: string): CommandResult {
  if (!ending) return { code: null, output };
  if (ending.status === 'Success') return { code: 0, output };
  const exit = ending.details?.causes?.find(({ reason }) => reason === 'ExitCode');
  return exit ? { code: Number(exit.message), output } : { code: 126, output: hide(ending.message ?? output) };
}
