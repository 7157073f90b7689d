/**
 * Clients as members of the network: `c1`, `c2`, ... Each sends requests and waits for their replies.
 *
 * There are no timers here: the caller owns the deadline and passes a signal. A reply that arrives later is dropped.
 *
 * The harness carries all messages, so it knows what a client of a real store cannot know: that a request to a dead
 * node was never delivered. It reports that at once (`NotDeliveredError`). When a node dies *after* it got the request,
 * it may have done anything, so the request fails with an ordinary error.
 */
import type { NodeName } from '../../../base/names.ts';
import type { Link } from '../../cluster.ts';
import type { Body, Message } from '../message.ts';

/** The request has not reached the node and never will. */
export class NotDeliveredError extends Error {
  override readonly name = 'NotDeliveredError';
}

export interface Endpoint extends Disposable {
  /** For example `c7`. */
  readonly name: string;
  /**
   * Sends the body with a new `msg_id` and resolves with the body of the reply, even if that is an error. Rejects with
   * `NotDeliveredError`, with the signal's reason, or with an error when the node died or the endpoint was closed.
   */
  rpc(dest: NodeName, body: Body, signal?: AbortSignal): Promise<Body>;
}

/** Name of the endpoint through which the harness sends `init`. */
export const controlName = 'c0';

export interface EndpointsOptions {
  /** Why a request cannot be delivered, or null. */
  readonly refusal: (request: Link) => string | null;
  /** Delivers a message, or puts it in transit, before it returns. */
  readonly send: (message: Message) => void;
  /** Called with a message that answers no request that its receiver has ever made. */
  readonly onStray: (message: Message) => void;
}

export class Endpoints {
  private readonly options: EndpointsOptions;
  private readonly open = new Map<string, ClientEndpoint>();
  private issued = 0;

  constructor(options: EndpointsOptions) {
    this.options = options;
  }

  /** Creates an endpoint with a name that was never used before. */
  create(): Endpoint {
    return this.named(`c${++this.issued}`);
  }

  /** Creates the endpoint of the harness itself, `c0`. */
  control(): Endpoint {
    return this.named(controlName);
  }

  /** Whether an endpoint has, or had, this name. */
  knows(name: string): boolean {
    return /^c(0|[1-9]\d*)$/.test(name) && Number(name.slice(1)) <= this.issued;
  }

  receive(message: Message): void {
    const { dest, body } = message;
    const endpoint = this.open.get(dest);
    if (endpoint?.receive(body)) return;
    const isLate = typeof body.in_reply_to === 'number' && (endpoint?.hasAsked(body.in_reply_to) ?? true);
    if (!isLate) this.options.onStray(message);
  }

  /** Rejects all requests that wait for this node, because it will never answer them. */
  abandon(node: NodeName, reason: string): void {
    for (const endpoint of this.open.values()) endpoint.abandon(node, reason);
  }

  close(): void {
    for (const endpoint of this.open.values()) endpoint[Symbol.dispose]();
  }

  private named(name: string): ClientEndpoint {
    const endpoint = new ClientEndpoint(name, this.options, () => this.open.delete(name));
    this.open.set(name, endpoint);
    return endpoint;
  }
}

interface Pending {
  readonly dest: NodeName;
  readonly resolve: (body: Body) => void;
  readonly reject: (reason: unknown) => void;
  readonly signal: AbortSignal | undefined;
  readonly abort: () => void;
}

class ClientEndpoint implements Endpoint {
  readonly name: string;
  private readonly options: EndpointsOptions;
  private readonly onClose: () => void;
  private readonly pending = new Map<number, Pending>();
  private lastId = 0;
  private closed = false;

  constructor(name: string, options: EndpointsOptions, onClose: () => void) {
    this.name = name;
    this.options = options;
    this.onClose = onClose;
  }

  rpc(dest: NodeName, body: Body, signal?: AbortSignal): Promise<Body> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(signal.reason as Error);
      const refusal = this.closed ? `${this.name} is closed` : this.options.refusal({ from: this.name, to: dest });
      if (refusal !== null) return reject(new NotDeliveredError(refusal));
      const id = ++this.lastId;
      const abort = (): void => this.take(id)?.reject(signal?.reason);
      this.pending.set(id, { dest, resolve, reject, signal, abort });
      signal?.addEventListener('abort', abort, { once: true });
      this.options.send({ src: this.name, dest, body: { ...body, msg_id: id } });
    });
  }

  /** Returns whether a request still waited for this reply. */
  receive(body: Body): boolean {
    const pending = typeof body.in_reply_to === 'number' ? this.take(body.in_reply_to) : undefined;
    pending?.resolve(body);
    return pending !== undefined;
  }

  /** Whether a request ever had this id. */
  hasAsked(id: number): boolean {
    return id >= 1 && id <= this.lastId;
  }

  abandon(node: NodeName, reason: string): void {
    for (const [id, pending] of this.pending) if (pending.dest === node) this.take(id)?.reject(new Error(reason));
  }

  [Symbol.dispose](): void {
    this.closed = true;
    for (const id of this.pending.keys())
      this.take(id)?.reject(new Error(`${this.name} was closed before it got an answer`));
    this.onClose();
  }

  private take(id: number): Pending | undefined {
    const pending = this.pending.get(id);
    if (!pending) return undefined;
    this.pending.delete(id);
    pending.signal?.removeEventListener('abort', pending.abort);
    return pending;
  }
}
