/**
 * Tells a store that does not recover from one that is short of CPU time. A missed deadline proves nothing on an overloaded host, but:
 *
 * - A node that keeps responding promptly is being scheduled, even if it only rejects requests.
 * - A silent node proves nothing by itself, so its peers are the control: they share its host.
 * - A replica that is catching up changes its responses. So only rounds count in which all replicas respond promptly and repeat the
 *   same disagreement. Any change starts the count again.
 */
import type { Nanos, NodeName } from '../../base/names.ts';
import { type Clock, nanosPerMs } from '../../base/time.ts';
import { hadNoResponse } from '../../history/error-code.ts';
import type { Completion } from '../../history/event.ts';
import { isSilent } from '../interpreter/backoff.ts';

export interface WatchedRound {
  readonly durationMs: number;
  /** `Infinity` if a response is missing. */
  readonly slowestMs: number;
}

interface Responses {
  prompt: number;
  total: number;
  /** When the node last served a request, or else when it was first asked. */
  servedAt: Nanos;
  lastAt: Nanos;
}

/** The slowest response that still shows a node with time to spare. */
const promptMs = 250;
/** In convergence deadlines. The margin is for repairs that show no progress until they end, such as a snapshot transfer. */
const ampleTime = 2;
const leastPromptShare = 0.9;
/** A few responses or rounds do not show that a node had CPU time throughout. */
const leastCount = 8;

export class OverloadEvidence {
  private readonly clock: Pick<Clock, 'now'>;
  private readonly begunAt: Nanos;
  private readonly ampleMs: number;
  private readonly nodes = new Map<NodeName, Responses>();
  private stall = { disagreement: '', rounds: 0, lastedMs: 0 };

  constructor(clock: Pick<Clock, 'now'>, deadlineMs: number) {
    this.clock = clock;
    this.begunAt = clock.now();
    this.ampleMs = ampleTime * deadlineMs;
  }

  /** Whether the replicas have long kept one disagreement, although they had CPU time. */
  get isStalled(): boolean {
    return this.stall.rounds >= leastCount && this.stall.lastedMs >= this.ampleMs;
  }

  /** Whether the wait was long, and the host does not explain it. */
  get isStuck(): boolean {
    const all = [...this.nodes.values()];
    const isLong = all.some(({ lastAt }) => this.isAmple(lastAt - this.begunAt));
    return this.hasStuckNode || (isLong && all.every(isPrompt));
  }

  /** Whether a node has served nothing for long, while it or most of its peers responded promptly. */
  get hasStuckNode(): boolean {
    const all = [...this.nodes.values()];
    const scheduled = all.filter(each => each.total >= leastCount && isPrompt(each));
    const hasControl = 2 * scheduled.length > all.length - 1;
    return all.some(each => this.isAmple(each.lastAt - each.servedAt) && (hasControl || scheduled.includes(each)));
  }

  /** Call it when the request has completed. */
  seeResponse(node: NodeName, completion: Completion, sentAt: Nanos): void {
    const now = this.clock.now();
    const responses = this.nodes.get(node) ?? { prompt: 0, total: 0, servedAt: sentAt, lastAt: now };
    this.nodes.set(node, responses);
    responses.total++;
    responses.lastAt = now;
    if (now - sentAt <= promptMs * nanosPerMs && !hadNoResponse(completion.errorCode)) responses.prompt++;
    if (!isSilent(completion)) responses.servedAt = now;
  }

  /** `disagreement` is the same text as long as the replicas differ in the same way, and empty if they agree. */
  seeRound(disagreement: string, { durationMs, slowestMs }: WatchedRound): void {
    if (disagreement === '' || disagreement !== this.stall.disagreement) {
      this.stall = { disagreement, rounds: 0, lastedMs: 0 };
    } else if (slowestMs <= promptMs) {
      this.stall.rounds++;
      this.stall.lastedMs += durationMs;
    }
  }

  private isAmple(time: Nanos): boolean {
    return time >= this.ampleMs * nanosPerMs;
  }
}

function isPrompt({ prompt, total }: Responses): boolean {
  return prompt >= leastPromptShare * total;
}
