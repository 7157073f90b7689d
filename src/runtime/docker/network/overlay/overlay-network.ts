/**
 * The overlay network of a cluster in Docker: every packet between two nodes goes through a hub in the harness.
 *
 * Each holder has a TUN device with an address in the overlay, and the nodes know each other only by these addresses.
 * What is sent to the device leaves the holder as a datagram to the hub, which forwards it to the holder of the
 * receiver. So this works on any kernel, each direction of a link can be impaired on its own, and every packet is
 * counted.
 *
 *     store n1 ── ordeal0 ── socat ══ UDP ══> hub ══ UDP ══> socat ── ordeal0 ── store n2
 *
 * How it can mislead: only packets to overlay addresses pass the hub. Nodes that find out each other's container
 * addresses can bypass it. Clients use the container addresses on purpose.
 */
import { present } from '../../../../base/assert.ts';
import { exitCode, OrdealError } from '../../../../base/errors.ts';
import type { NodeName } from '../../../../base/names.ts';
import type { Random } from '../../../../base/random.ts';
import { type Clock, nanosPerMs } from '../../../../base/time.ts';
import type { Capability, Link, LinkCounters, LinkRule, Network } from '../../../cluster.ts';
import { holderCommand } from './holder.ts';
import type { OverlayMember } from './member.ts';
import { HubThread } from './thread/hub-thread.ts';

export interface OverlayOptions {
  readonly members: readonly OverlayMember[];
  /** The address of this machine in the Docker network. The hub listens there and nowhere else. */
  readonly gateway: string;
  readonly random: Random;
  readonly clock: Clock;
  /** The compiled module that the hub's thread starts with. @default ours */
  readonly entry?: string;
}

export const overlayCapabilities: ReadonlySet<Capability> = new Set([
  'partition',
  'one-way',
  'reject',
  'loss',
  'delay',
  'duplicate',
  'reorder',
  'corrupt',
  'rate',
]);

export class OverlayNetwork implements Network {
  readonly capabilities = overlayCapabilities;
  /** Resolves with a sentence when the hub was lost and no node reaches another any more. Never rejects. */
  readonly lost: Promise<string>;
  private readonly options: OverlayOptions;
  private readonly thread: HubThread;

  /**
   * Resolves when the hub listens. The Docker network must exist, the containers need not. Rejects with an
   * `OrdealError` when the gateway is not an address of this machine.
   */
  static async start(options: OverlayOptions): Promise<OverlayNetwork> {
    const { members, gateway, clock, random, entry } = options;
    const seed = random.fork('overlay').integer(0, 0x7fff_ffff);
    const thread = await HubThread.start({ task: { members, gateway, seed }, clock, entry });
    return new OverlayNetwork(options, thread);
  }

  private constructor(options: OverlayOptions, thread: HubThread) {
    this.options = options;
    this.thread = thread;
    this.lost = thread.lost;
  }

  /** The command that connects a holder to the overlay. See `holder.ts`. */
  holderCommand(name: NodeName): string {
    const { members, gateway } = this.options;
    const member = members.find(candidate => candidate.name === name);
    return holderCommand({
      member: present(member, `the overlay has no member "${name}"`),
      gateway,
      hubPort: this.thread.port,
    });
  }

  /** Waits until every node can be reached. Rejects with an `OrdealError` that names the nodes that cannot. */
  async ready(deadlineMs: number): Promise<void> {
    const { clock, members, gateway } = this.options;
    const deadline = clock.now() + deadlineMs * nanosPerMs;
    for (;;) {
      const answering = await this.thread.ask('answering', null);
      const silent = members.filter(({ name }) => !answering.includes(name)).map(({ name }) => name);
      if (silent.length === 0) return;
      if (clock.now() < deadline) continue;
      throw new OrdealError(`the overlay network does not reach ${silent.join(', ')}`, {
        code: 'OVERLAY_SILENT',
        hint: `a firewall of this machine may drop UDP from its containers to ${gateway}; use the direct network instead`,
        exit: exitCode.unavailable,
      });
    }
  }

  /** Each link must be between two different members. Resolves when the rules are in force. */
  apply(rules: readonly LinkRule[]): Promise<void> {
    return this.thread.ask('apply', rules);
  }

  counters(link: Link): Promise<LinkCounters> {
    return this.thread.ask('counters', link);
  }

  /** Needs no tools in the containers. Cuts and losses affect a probe; delays and limits of the bandwidth do not. */
  probe(links: readonly Link[]): Promise<readonly boolean[]> {
    return this.thread.ask('probe', links);
  }

  /** Closes the hub. Idempotent. The devices disappear with their holders. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.thread.close();
  }
}
