/**
 * The holder of a node that was there before the run: it joins the network of the node's container, which stays that
 * container's own. So the rules in there outlive the holder, and have to be deleted (`release.ts`).
 *
 * A container that is started again gets a new network, perhaps with another address. `rejoin` then starts a new holder there
 * and moves the rules with their counts, because counters must never go back.
 *
 * How it can mislead: for some hundred milliseconds after such a start, the node hears everybody, whatever is cut.
 */
import type Docker from 'dockerode';
import { OrdealError } from '../../../base/errors.ts';
import type { NodeName } from '../../../base/names.ts';
import { label, labelsOf } from '../labels.ts';
import { loadRules, table, type Peer } from '../network/direct/rules.ts';
import { type Holder, type HolderOptions, peerIn, publishedIn } from '../pod/holder.ts';
import { HolderShell } from '../pod/holder-shell.ts';

export interface AttachOptions extends Pick<HolderOptions, 'docker' | 'clock' | 'run' | 'image' | 'network'> {
  readonly name: NodeName;
  /** The container that was there before the run. */
  readonly id: string;
}

interface Joined {
  readonly container: Docker.Container;
  readonly shell: HolderShell;
  readonly peer: Peer;
  readonly inspection: Docker.ContainerInspectInfo;
}

export class AttachedHolder implements Holder {
  private readonly options: AttachOptions;
  private joined: Joined;
  private retired: Joined | null = null;

  static async start(options: AttachOptions): Promise<AttachedHolder> {
    return new AttachedHolder(options, await join(options));
  }

  private constructor(options: AttachOptions, joined: Joined) {
    this.options = options;
    this.joined = joined;
  }

  get container(): Docker.Container {
    return this.joined.container;
  }

  get shell(): HolderShell {
    return this.joined.shell;
  }

  get peer(): Peer {
    return this.joined.peer;
  }

  published(port: string): number {
    return publishedIn(this.joined.inspection, port);
  }

  async isJoined(): Promise<boolean> {
    const { docker, id } = this.options;
    const { Running, StartedAt } = (await docker.getContainer(id).inspect()).State;
    return Running && StartedAt === this.joined.inspection.State.StartedAt;
  }

  /** Returns whether the container has been started again since its network was joined. */
  async rejoin(): Promise<boolean> {
    if (await this.isJoined()) return false;
    const before = this.joined;
    const after = await join(this.options);
    await after.shell.run(loadRules(await before.shell.run(`nft list table ${table}`)));
    this.joined = after;
    this.retire(before);
    return true;
  }

  [Symbol.dispose](): void {
    this.shell[Symbol.dispose]();
    this.retired?.shell[Symbol.dispose]();
  }

  /** Somebody may still be using its shell, so it ends only when the next one retires. What is left goes with the run. */
  private retire(joined: Joined): void {
    this.retired?.shell[Symbol.dispose]();
    void this.retired?.container.remove({ force: true }).catch(() => undefined);
    this.retired = joined;
  }
}

const ownBytes = 64 * 1024 * 1024;

/** Its labels are the record of what may have to be put right, so it is created before anything is changed. */
async function join({ docker, clock, run, image, network, name, id }: AttachOptions): Promise<Joined> {
  const container = await docker.createContainer({
    Image: image,
    Labels: { ...labelsOf({ run, role: 'holder', node: name }), [label.attached]: id },
    HostConfig: { NetworkMode: `container:${id}`, CapDrop: ['ALL'], CapAdd: ['NET_ADMIN'], Memory: ownBytes },
  });
  await container.start();
  const [inspection, shell] = await Promise.all([
    docker.getContainer(id).inspect(),
    HolderShell.open({ container, name, clock }),
  ]);
  const peer = peerIn(network, name, inspection);
  if (peer) return { container, shell, peer, inspection };
  throw new OrdealError(`${name} is not in the network ${network} any more`, { code: 'NODE_NOT_RUNNING' });
}
