/**
 * Restarts nodes in the order of their first start: each waits for those of its dependencies that are being restarted too.
 *
 * It does not wait for one that another fault keeps down. Nor does it wait forever, because a member of a cluster may need its
 * dependants to recover. A node that starts out of order says so if it fails.
 */
import type { NodeName } from '../../base/names.ts';
import { type Clock, nanosPerMs, repeatUntil, withDeadline } from '../../base/time.ts';
import type { ProcessControl } from '../cluster.ts';
import type { Pod, PodOrder, PodParts } from './pod/pod.ts';
import type { DependencyCondition } from './spec.ts';
import type { Startable } from './start-order.ts';

interface OrderOptions {
  readonly nodes: readonly PodParts[];
  /** They are not restarted, but pass their dependencies on. */
  readonly support: readonly Startable[];
  readonly pod: (name: NodeName) => Pod;
  readonly readyDeadlineMs: number;
  readonly clock: Clock;
}

type Dependency = readonly [NodeName, DependencyCondition];

/** A fault restarts its nodes within this time of each other. */
const togetherMs = 3_000;

export class RestartOrder implements PodOrder {
  /** The nodes that are being restarted in any order, as the user chose. */
  private readonly unordered = new Set<NodeName>();
  private readonly options: OrderOptions;
  /** Those for which a node with the same image has waited in vain. */
  private readonly needPeers = new Set<NodeName>();

  constructor(options: OrderOptions) {
    this.options = options;
  }

  /** Lets the caller of `start` choose to ignore the order. */
  optional(start: ProcessControl['start']): ProcessControl['start'] {
    return async (name, order) => {
      if (order === 'any') this.unordered.add(name);
      await start(name).finally(() => this.unordered.delete(name));
    };
  }

  get mostStarts(): number {
    return Math.max(1, ...this.options.nodes.map(({ node }) => this.startsFrom(node.name)));
  }

  /** The length of the longest chain of nodes that wait for each other's health, beginning with this one. */
  startsFrom(name: NodeName): number {
    const chains = this.options.nodes.flatMap(({ node }) =>
      this.dependenciesOf(node.name)
        .filter(([other]) => other === name)
        .map(([, condition]) => this.startsFrom(node.name) + Number(condition === 'healthy')),
    );
    return Math.max(1, ...chains);
  }

  /** Resolves when the node may start, with the conditions that do not hold: `zookeeper was healthy`. */
  async turnOf(name: NodeName, signal: AbortSignal): Promise<readonly string[]> {
    const unmet = this.dependenciesOf(name).map(async dependency =>
      (await this.waitFor(dependency, name, signal)) ? [] : [dependency.join(' was ')],
    );
    return (await Promise.all(unmet)).flat();
  }

  private dependenciesOf(name: string): readonly Dependency[] {
    const { nodes, support } = this.options;
    const own = nodes.find(({ node }) => node.name === name)?.spec ?? support.find(each => each.name === name);
    return Object.entries(own?.dependsOn ?? {}).flatMap(dependency =>
      support.some(each => each.name === dependency[0]) ? this.dependenciesOf(dependency[0]) : [dependency],
    );
  }

  private async waitFor([other, condition]: Dependency, name: NodeName, signal: AbortSignal): Promise<boolean> {
    const { clock, pod, readyDeadlineMs } = this.options;
    const awaited = pod(other);
    const isPeer = awaited.parts.spec.image.name === pod(name).parts.spec.image.name;
    const mayWait = !this.unordered.has(name) && !(isPeer && this.needPeers.has(other));
    const since = clock.now();
    let wasStarting = false;
    /** Null while it is worth waiting. */
    const look = async (): Promise<boolean | null> => {
      const { launchedAt } = awaited;
      if (launchedAt === null) return null;
      const { Running, Paused, Health } = (await awaited.container.inspect()).State;
      if (awaited.launchedAt !== launchedAt) return null;
      if (!Running) return clock.now() - Math.max(since, launchedAt) < togetherMs * nanosPerMs ? null : false;
      if (condition === 'started') return true;
      if (Paused) return false;
      if (Health?.Status ? Health.Status === 'healthy' : await this.isReady(awaited)) return true;
      wasStarting ||= Health?.Status === 'starting' || since - launchedAt < togetherMs * nanosPerMs;
      if (!wasStarting) return false;
      if (clock.now() - launchedAt < readyDeadlineMs * nanosPerMs) return null;
      if (isPeer) this.needPeers.add(other);
      return false;
    };
    const withinMs = mayWait ? readyDeadlineMs * this.options.nodes.length : 0;
    return (await repeatUntil({ clock, signal, withinMs, everyMs: 100 }, look, holds => holds !== null)) ?? false;
  }

  private isReady({ name, readiness }: Pod): Promise<boolean> {
    return withDeadline({ clock: this.options.clock, deadlineMs: 1_000, what: name }, readiness.probe).then(
      missing => missing === null,
      () => false,
    );
  }
}
