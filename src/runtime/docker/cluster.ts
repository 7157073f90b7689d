/**
 * A cluster in Docker. Each node is a pod (`pod/`), and `assembly.ts` creates the parts.
 *
 * How it can mislead: the `address` of a node is that of its container, which only a Linux host with the engine on it
 * can reach. Elsewhere clients use published ports, as `endpoint` tells them.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { present } from '../../base/assert.ts';
import type { NodeName } from '../../base/names.ts';
import { compiledFile } from '../../base/package-files.ts';
import type { Random } from '../../base/random.ts';
import type { Clock } from '../../base/time.ts';
import type {
  BackupControl,
  Capability,
  ClockControl,
  Cluster,
  DiskControl,
  MemberControl,
  Network,
  Node,
  PowerControl,
  ProcessControl,
  ResourceControl,
  ShardControl,
  StallControl,
  VersionControl,
} from '../cluster.ts';
import type { RuntimeEnvironment } from '../environment.ts';
import { LocalClientProcesses } from '../processes/client-processes.ts';
import { type Reaper, startReaper } from '../processes/start-reaper.ts';
import { type AssemblyOptions, assemble, type Parts } from './assembly.ts';
import { attach } from './attach/attach.ts';
import { clusterCapabilities } from './capabilities.ts';
import { ContainerFiles } from './container/container-files.ts';
import { type GivenFile, type GiveOptions, giveFile } from './container/give-file.ts';
import { connectEngine, type Engine, lossOf, refusalOf } from './engine/engine.ts';
import { removeDockerLeftovers, removeRun } from './leftovers.ts';
import { DirectNetwork } from './network/direct/direct-network.ts';
import { type KernelCapabilities, kernelCapabilities } from './network/direct/kernel-capabilities.ts';
import { type Peer, probePort } from './network/direct/rules.ts';
import type { OverlayNetwork } from './network/overlay/overlay-network.ts';
import { startOverlay } from './network/overlay/start-overlay.ts';
import { twoNetworks } from './network/two-networks.ts';
import { backupControl } from './pod/backups.ts';
import { Commands } from './pod/commands.ts';
import { clockControl, diskControl, excusedMembers, resourceControl, versionControl } from './pod/controls.ts';
import { type Holder, holderData } from './pod/holder.ts';
import { Pod } from './pod/pod.ts';
import { type MountedDisk, powerControl } from './pod/power-loss.ts';
import { canMount, stallControl } from './pod/real-disk.ts';
import type { DependencyCondition, Endpoint, NetworkKind, NetworkWishes, SupportSpec } from './spec.ts';
import { type Startable, startInOrder } from './start-order.ts';

export interface DockerClusterOptions extends NetworkWishes, Pick<AssemblyOptions, 'nodes' | 'pod' | 'clock'> {
  readonly support?: SupportSpec;
  /** The compose project whose running containers are the nodes. Then nothing is created from `pod` and `support`. */
  readonly attach?: string | undefined;
  /**
   * Null when clients may use the node; otherwise what is missing. Called after every start, again and again until the
   * node is ready.
   */
  readonly ready: (node: NodeName, cluster: DockerCluster, signal: AbortSignal) => Promise<string | null>;
  /** @default 'direct' */
  readonly network?: NetworkKind | undefined;
  /** What the faults of the run need: some of it is there only if it was prepared. @default nothing */
  readonly needs?: ReadonlySet<Capability>;
  /** Faults that are not offered for this store, each with the reason. */
  readonly without?: Readonly<Partial<Record<Capability, string>>>;
  /** How parts of the data are moved from node to node. Left out when the store cannot do that. */
  readonly shards?: ((cluster: DockerCluster) => ShardControl) | undefined;
  /** The output of the containers is written to `nodes/<name>.log` in this directory, that of clients to `clients/`. */
  readonly directory: string;
  readonly random: Random;
  /** Ends the start. It has no effect once the cluster has started. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (sentence: string) => void;
  /** Called with a sentence that may explain a failure: a path to be mounted does not exist. */
  readonly onNote?: (sentence: string) => void;
  /** Called before the nodes start. May throw, which ends the start. */
  readonly onCapabilities?: (available: Pick<Cluster, 'capabilities' | 'missing'>) => void;
  /** How nodes leave the store and join it. Left out when that is not known. */
  readonly membership?: ((cluster: DockerCluster) => MemberControl) | undefined;
  /** Called when all containers exist and none has started. */
  readonly onCreated?: (cluster: DockerCluster) => Promise<void>;
  /** How long a node may take to get ready, at first and after each fault. @default 60_000 */
  readonly readyDeadlineMs?: number | undefined;
  /**
   * How clients reach the nodes. `auto`: by the containers' own addresses if this machine can reach them. @default
   * 'auto'
   */
  readonly reach?: 'auto' | 'published';
}

interface Made {
  readonly engine: Engine;
  readonly run: string;
  readonly reaper: Reaper;
  readonly parts: Parts;
  readonly overlay: OverlayNetwork | null;
  readonly kernel: KernelCapabilities;
  readonly realDisks: boolean;
}

const onRealDisk: readonly Capability[] = ['stall', 'power'];
const noNode: KernelCapabilities = { available: [], missing: new Map() };

export class DockerCluster implements Cluster {
  /** Those that faults may hit. Clients may use others as well, when the containers were there before the run. */
  readonly nodes: readonly Node[];
  /** All containers, also those that only support the nodes. */
  readonly containers: readonly NodeName[];
  readonly network: Network;
  readonly processes: ProcessControl;
  readonly resources: ResourceControl;
  readonly disks: DiskControl;
  readonly stalls: StallControl;
  readonly power: PowerControl;
  readonly versions: VersionControl;
  readonly membership?: MemberControl;
  readonly clocks: ClockControl;
  readonly commands: Commands;
  readonly files: ContainerFiles;
  readonly backups: BackupControl;
  readonly clientProcesses: LocalClientProcesses;
  readonly shards?: ShardControl;
  readonly capabilities: ReadonlySet<Capability>;
  readonly missing: ReadonlyMap<Capability, string>;
  readonly readyDeadlineMs: number;
  readonly crashed: Promise<string>;
  /** Identifies this run in the labels of everything that it creates. */
  readonly run: string;
  readonly environment: RuntimeEnvironment;
  private readonly made: Made;
  private readonly pods: ReadonlyMap<NodeName, Pod>;
  private readonly direct: DirectNetwork;
  private closing: Promise<void> | null = null;

  /** Rejects with an `OrdealError` that says what did not start, and why; then nothing is left of the cluster. */
  static async start(options: DockerClusterOptions): Promise<DockerCluster> {
    options.signal?.throwIfAborted();
    const engine = await connectEngine(options.clock);
    const run = randomBytes(4).toString('hex');
    const failed = new AbortController();
    const signal = options.signal ? AbortSignal.any([options.signal, failed.signal]) : failed.signal;
    // From now on the run is removed even if this process is killed.
    const reaper = startReaper(compiledFile('runtime/docker/reaper.js'), run);
    const cleanedUp = removeDockerLeftovers(engine.docker).catch(() => undefined);
    let overlay: OverlayNetwork | null = null;
    try {
      // The network of a run that was killed may still have the addresses.
      if (options.fixedAddresses) await cleanedUp;
      const realDisks = onRealDisk.some(name => options.needs?.has(name)) && canMount(engine);
      const upgrades = options.needs?.has('upgrade') ?? false;
      const common = { onProgress: () => undefined, ...options, engine, run, signal, realDisks, upgrades };
      const parts =
        options.attach === undefined
          ? await assemble({ support: {}, reach: 'auto', ...common, overlay: options.network === 'overlay' })
          : await attach(options.attach, common);
      if (options.network === 'overlay') overlay = await startOverlay(parts, options);
      const [first] = parts.nodes;
      const kernel = first ? await kernelCapabilities(first.holder.shell) : noNode;
      const cluster = new DockerCluster(options, { engine, run, reaper, parts, overlay, kernel, realDisks });
      options.onCapabilities?.(cluster);
      await cluster.network.apply([]);
      await options.onCreated?.(cluster);
      await cluster.startAll(signal);
      signal.throwIfAborted();
      return cluster;
    } catch (error) {
      // Ends whatever still waits for a container.
      failed.abort(error);
      await overlay?.[Symbol.asyncDispose]();
      // If the engine is gone, the reaper tries again when this process has ended.
      const lost = await removeRun(engine.docker, run).then(() => void reaper.kill('SIGKILL'), lossOf);
      options.signal?.throwIfAborted();
      // Without an engine anything fails, each thing in its own words.
      throw lost ?? refusalOf(error);
    }
  }

  private constructor(options: DockerClusterOptions, made: Made) {
    const { engine, parts, overlay, kernel, realDisks } = made;
    const { clock, without = {}, readyDeadlineMs = 60_000 } = options;
    this.made = made;
    this.readyDeadlineMs = readyDeadlineMs;
    this.run = made.run;
    this.environment = { runtime: 'docker', engine: engine.version, images: parts.images };
    this.nodes = parts.nodes.map(({ node: { name, address } }) => ({ name, address }));
    this.containers = [...this.nodes, ...parts.support].map(({ name }) => name);
    let onTrouble: (sentence: string) => void = () => undefined;
    this.crashed = new Promise(resolve => {
      onTrouble = resolve;
    });
    void overlay?.lost.then(onTrouble);
    const pods = parts.nodes.map(node => {
      const ready = (signal: AbortSignal) => options.ready(node.node.name, this, signal);
      const onStarted = async (): Promise<void> => {
        if (await node.holder.rejoin?.()) await this.direct.renew(node.node.name);
      };
      return new Pod({
        ...node,
        clock,
        ready,
        readyDeadlineMs,
        onTrouble,
        onStarted,
        onLate: options.onProgress ?? (() => undefined),
      });
    });
    this.pods = new Map(pods.map(pod => [pod.name, pod]));
    const find = (name: NodeName): Pod => this.pod(name);
    this.direct = this.createNetwork(clock);
    this.network = overlay ? twoNetworks({ between: overlay, clients: this.direct }) : this.direct;
    this.processes = {
      kill: name => find(name).kill(),
      terminate: (name, graceMs) => find(name).terminate(graceMs),
      start: name => find(name).start(),
      pause: (name, what) => find(name).pause(what),
      resume: name => find(name).resume(),
      inspect: name => find(name).inspect(),
    };
    this.resources = resourceControl(find, engine);
    this.disks = diskControl(find);
    this.stalls = stallControl(async node => (await this.diskOf(node)).folder);
    this.power = powerControl(node => this.diskOf(node));
    this.versions = versionControl(find);
    if (options.membership) this.membership = excusedMembers(find, options.membership(this));
    this.clocks = clockControl(find);
    const container = (name: NodeName): Docker.Container => this.containerOf(name);
    this.commands = new Commands({ find, container, clock });
    this.files = new ContainerFiles(container, name => this.versionsOf(name));
    this.backups = backupControl({ find, cluster: this, docker: engine.docker, clock });
    this.clientProcesses = new LocalClientProcesses(clock, join(options.directory, 'clients'));
    if (options.shards) this.shards = options.shards(this);
    const available = clusterCapabilities({
      specs: parts.nodes.map(({ spec }) => spec),
      kernel,
      overlay: overlay !== null,
      realDisks,
      members: options.membership !== undefined,
      hasShards: options.shards !== undefined,
      without: { ...without, ...parts.without },
    });
    this.capabilities = available.capabilities;
    this.missing = available.missing;
  }

  /** Where a client reaches this port of the node. */
  endpoint(name: NodeName, port: number): Endpoint {
    const { parts, engine } = this.made;
    const place = this.placeOf(name);
    if (parts.direct) return { host: place.peer.address, port, proxied: false };
    return { host: engine.host, port: place.published(`${port}/tcp`), proxied: true };
  }

  /** The addresses of the node: another object as soon as it may have got others. */
  peerOf(name: NodeName): Peer {
    return this.placeOf(name).peer;
  }

  /** The node with this address, in the containers' network or in the overlay; null when no node has it. */
  nodeAt(address: string): NodeName | null {
    const { nodes, spared = new Map() } = this.made.parts;
    const found = nodes.find(({ node, holder }) => [holder.peer.address, node.peerAddress].includes(address));
    return found?.node.name ?? [...spared.values()].find(({ peer }) => peer.address === address)?.peer.name ?? null;
  }

  /** Gives a file to all containers, before they start. Returns those that did not get it, each with the reason. */
  async give(
    file: GivenFile,
    options: Pick<GiveOptions, 'signal' | 'onProgress'>,
  ): Promise<ReadonlyMap<NodeName, string>> {
    const containers = new Map(this.containers.map(name => [name, this.containerOf(name)]));
    return await giveFile(file, { ...options, docker: this.made.engine.docker, run: this.run, containers });
  }

  /** Of a node that has a real one. */
  private async diskOf(node: NodeName): Promise<MountedDisk> {
    const { engine, run } = this.made;
    const [{ Mountpoint: folder, Options }, { State }] = await Promise.all([
      engine.docker.getVolume(`ordeal-${run}-${node}-data`).inspect(),
      this.pod(node).parts.holder.container.inspect(),
    ]);
    return { device: present(Options?.['device']), folder, holderPid: State.Pid };
  }

  /** Writes to real disks what the nodes have not synced. */
  async sync(): Promise<void> {
    const { parts, realDisks } = this.made;
    const nodes = realDisks ? parts.nodes.filter(({ spec }) => spec.data) : [];
    await Promise.all(nodes.map(({ holder }) => holder.shell.run(`sync --file-system ${holderData}`)));
  }

  /** Of a node or a supporting container, in the engine's own terms. */
  async stateOf(name: NodeName): Promise<Docker.ContainerInspectInfo['State']> {
    return (await this.containerOf(name).inspect()).State;
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.closing ??= this.close();
    return this.closing;
  }

  private async close(): Promise<void> {
    const { engine, run, reaper, parts, overlay } = this.made;
    for (const pod of this.pods.values()) pod.excuse('closing', true);
    this.commands[Symbol.dispose]();
    await this.clientProcesses[Symbol.asyncDispose]();
    for (const { holder } of parts.nodes) holder[Symbol.dispose]();
    await overlay?.[Symbol.asyncDispose]();
    try {
      await removeRun(engine.docker, run);
    } catch (error) {
      throw lossOf(error) ?? error;
    }
    reaper.kill('SIGKILL');
    for (const pod of this.pods.values()) pod[Symbol.dispose]();
    await Promise.all([...parts.nodes.map(({ log }) => log), ...parts.support].map(log => log[Symbol.asyncDispose]()));
  }

  private async startAll(signal: AbortSignal): Promise<void> {
    const nodes = [...this.pods.values()].map((pod): Startable => {
      let ready: Promise<void> = Promise.resolve();
      return {
        name: pod.name,
        dependsOn: pod.parts.spec.dependsOn ?? {},
        async start() {
          // Some nodes need this one only to be started, so the start of the others must not wait until it is ready.
          ready = pod.start(signal);
          await Promise.race([ready, pod.launched]);
        },
        async reached(condition: DependencyCondition) {
          if (condition !== 'started') await ready;
        },
      };
    });
    await startInOrder([...this.made.parts.support, ...nodes]);
    await Promise.all(nodes.map(node => node.reached('healthy')));
    // Only now are the addresses of supporting containers known, so that the rules do not take them for clients.
    await this.network.apply([]);
  }

  private createNetwork(clock: Clock): DirectNetwork {
    const { parts, engine } = this.made;
    return new DirectNetwork({
      members: parts.nodes.map(({ holder }) => ({
        holder,
        clientProbe: () =>
          parts.direct
            ? { host: holder.peer.address, port: probePort }
            : { host: engine.host, port: holder.published(`${probePort}/udp`) },
      })),
      others: () => [...parts.support, ...(parts.spared?.values() ?? [])].flatMap(({ peer }) => peer ?? []),
      gateway: parts.gateway,
      clock,
    });
  }

  private placeOf(name: NodeName): Pick<Holder, 'peer' | 'published'> {
    const place = this.pods.get(name)?.parts.holder ?? this.made.parts.spared?.get(name);
    return present(place, `there is no node ${name}`);
  }

  private containerOf(name: NodeName): Docker.Container {
    const support = this.made.parts.support.find(other => other.name === name);
    return support?.container ?? this.pod(name).container;
  }

  private versionsOf(name: NodeName): readonly Docker.Container[] {
    const parts = this.pods.get(name)?.parts;
    return parts?.upgraded ? [parts.container, parts.upgraded] : [this.containerOf(name)];
  }

  private pod(name: NodeName): Pod {
    return present(this.pods.get(name), `there is no node ${name}`);
  }
}
