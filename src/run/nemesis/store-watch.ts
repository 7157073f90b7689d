/**
 * What the nemesis sees of the store: who claims to lead, and who responds. Cues and custom faults react to it, and it counts how much
 * the faults had at stake.
 *
 * How it can mislead: roles are polled, so a leader that lasts for less than a second may be missed, unless something waits for one.
 */
import type { Key, Nanos, NodeName } from '../../base/names.ts';
import type { Stakes } from '../../base/stakes.ts';
import type { Clock } from '../../base/time.ts';
import type { StoreView } from '../../fault/fault.ts';
import type { FaultRecord, InvokeEvent, Role } from '../../history/event.ts';

export interface WatchOptions {
  readonly clock: Clock;
  readonly primaries?: () => Promise<readonly NodeName[]>;
  /** Polls the roles often, until the signal is aborted. */
  readonly watchClosely?: (signal: AbortSignal) => void;
}

export interface Served {
  readonly node: NodeName;
  readonly sentAt: Nanos;
  readonly isWrite: boolean;
}

export interface ActiveFault extends Pick<FaultRecord, 'targets' | 'groups'> {
  readonly since: Nanos;
  readonly takesDown: boolean;
  /** The nodes that have acknowledged a write since it began. */
  readonly writers: Set<NodeName>;
  /** The live nodes that have been sent a request since then. */
  readonly asked: Set<NodeName>;
  /** For each key that the nodes outside the fault were asked for, whether they have served it. */
  readonly keys: Map<Key | null, boolean>;
}

const mostBusyKeys = 20;

export class StoreWatch implements StoreView {
  /** The node that became leader last. It may have lost the role since. */
  lastElected: NodeName | null = null;
  /** How often a node has become leader, also the same one again. The first leader does not count. */
  elections = 0;
  /** How often a cue has waited for one. */
  awaitedElections = 0;
  /** How many requests have succeeded. */
  servedCount = 0;
  /** The nodes that served a request before the first fault. */
  readonly usualServers = new Set<NodeName>();
  /** The nodes that claimed to lead when the faults began. */
  readonly firstLeaders = new Set<NodeName>();
  /** A node that claimed to lead, although the others needed neither it nor a successor. */
  falseLeader: NodeName | null = null;
  readonly allLeaders = new Set<NodeName>();
  private readonly reporters = new Set<NodeName>();
  private readonly counts = { leaderChanges: 0, partitions: 0, contested: 0 };
  private readonly options: WatchOptions;
  private readonly active = new Map<number, ActiveFault>();
  private readonly electionListeners = new Set<(node: NodeName) => void>();
  private readonly servedListeners = new Set<(served: Served) => void>();
  private readonly latestKeys: Key[] = [];
  private hadFault = false;

  constructor(options: WatchOptions) {
    this.options = options;
  }

  get stakes(): Stakes {
    return { ...this.counts, ...(!this.knowsLeader && { isLeaderUnknown: true }) };
  }

  /** Whether the roles name one leader, and nothing has contradicted them. */
  get knowsLeader(): boolean {
    return this.lastElected !== null && this.firstLeaders.size <= 1 && this.falseLeader === null;
  }

  get hasActiveFault(): boolean {
    return this.active.size > 0;
  }

  async leaders(): Promise<readonly NodeName[]> {
    return (await this.options.primaries?.()) ?? [];
  }

  onElected(listener: (node: NodeName) => void): () => void {
    const removed = new AbortController();
    this.electionListeners.add(listener);
    this.options.watchClosely?.(removed.signal);
    return () => {
      this.electionListeners.delete(listener);
      removed.abort();
    };
  }

  onAcknowledged(listener: (node: NodeName) => void): () => void {
    return this.onServed(({ node, isWrite }) => (isWrite ? listener(node) : undefined));
  }

  busyKeys(): readonly string[] {
    return this.latestKeys.map(String);
  }

  keyUsed(key: Key): void {
    if (this.latestKeys.push(key) > mostBusyKeys) this.latestKeys.shift();
  }

  onServed(listener: (served: Served) => void): () => void {
    this.servedListeners.add(listener);
    return () => void this.servedListeners.delete(listener);
  }

  /** To be called when the role or the term of a node has changed. */
  roleChanged(node: NodeName, { leads }: Role): void {
    if (!this.hadFault || !this.reporters.has(node)) this.firstLeaders[leads ? 'add' : 'delete'](node);
    this.reporters.add(node);
    if (!leads) return;
    const before = this.lastElected;
    this.lastElected = node;
    this.allLeaders.add(node);
    // Before the first fault, the leaders of a store with several of them are only seen for the first time.
    if (before !== null && this.hadFault) {
      this.elections++;
      if (before !== node) this.counts.leaderChanges++;
    }
    for (const listener of this.electionListeners) listener(node);
  }

  /** An election may be over before the fault is known to be in force. */
  faultBegins(): void {
    this.hadFault = true;
  }

  faultBegan({ id, targets, groups }: FaultRecord, takesDown: boolean): void {
    if (groups) this.counts.partitions++;
    const since = this.options.clock.now();
    const seen = { writers: new Set<NodeName>(), asked: new Set<NodeName>(), keys: new Map() };
    this.active.set(id, { targets, ...(groups && { groups }), since, takesDown, ...seen });
  }

  /** Undefined unless it is in force. */
  activeFault(id: number): ActiveFault | undefined {
    return this.active.get(id);
  }

  faultEnds(id: number): void {
    const { groups, writers = [], asked = [] } = this.active.get(id) ?? {};
    this.active.delete(id);
    const areApart = (one: NodeName, other: NodeName): boolean =>
      one !== other && groups?.some(side => side.includes(one) && side.includes(other)) === false;
    if ([...writers].some(writer => [...asked].some(node => areApart(writer, node)))) this.counts.contested++;
  }

  requested({ node, key }: InvokeEvent): void {
    if (node === null || this.isDown(node)) return;
    for (const { asked, keys, targets } of this.active.values()) {
      asked.add(node);
      if (!targets.includes(node) && !keys.has(key)) keys.set(key, false);
    }
  }

  served({ node, time: sentAt, key }: InvokeEvent, isWrite: boolean): void {
    if (node === null) return;
    this.servedCount++;
    if (!this.hadFault) this.usualServers.add(node);
    for (const { since, writers, keys, targets } of this.active.values()) {
      if (isWrite && sentAt >= since) writers.add(node);
      if (!targets.includes(node) && sentAt >= since) keys.set(key, true);
    }
    for (const listener of this.servedListeners) listener({ node, sentAt, isWrite });
  }

  /** Whether an active fault has stopped the node, or left it alone on its side. */
  isCutOff(node: NodeName): boolean {
    const isAlone = ({ groups = [] }: ActiveFault): boolean =>
      groups.some(side => side.length === 1 && side[0] === node);
    return this.isDown(node) || [...this.active.values()].some(isAlone);
  }

  private isDown(node: NodeName): boolean {
    for (const { takesDown, targets } of this.active.values()) if (takesDown && targets.includes(node)) return true;
    return false;
  }
}
