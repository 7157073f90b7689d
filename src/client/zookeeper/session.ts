/**
 * One ZooKeeper session on one connection: opened, used for one request after another, closed. It is never resumed on
 * another connection.
 *
 * The outcome of an operation depends on whether its request may have been sent, and only this file knows that. A
 * session exists when the server has answered the first message. Until then nothing of an operation was sent, whether
 * the connection was refused, or a server without a quorum closed it, or a proxy stood in between. After that, a
 * connection that breaks leaves the outcome of a request unknown.
 */
import type { Socket } from 'node:net';
import { assert } from '../../base/assert.ts';
import { type Clock, every } from '../../base/time.ts';
import { DefiniteError } from '../client.ts';
import { Frames } from '../frames.ts';
import { type ConnectOptions, connectTo } from '../socket.ts';
import { ProtocolError } from '../socket-connection.ts';
import { int32, Reader } from '../wire.ts';
import { connectRequest, frame, requests, xids } from './wire.ts';

export interface Reply {
  /** 0, or a code of `errors.ts`. */
  readonly error: number;
  readonly body: Reader;
}

/** The longest that a server grants with a tick of 500 ms. Nothing of ours depends on when a session ends. */
const sessionTimeoutMs = 10_000;
const openDeadlineMs = 1_500;
/** How long a server may take to confirm the end of a session. */
const closeDeadlineMs = 300;

/** Rejects when there is no session: then nothing was asked that could have an effect. */
export async function openSession(options: ConnectOptions): Promise<Session> {
  return await connectTo({ deadlineMs: openDeadlineMs, ...options }, async socket => {
    const session = new Session(socket, options.clock);
    await session.begin();
    return session;
  });
}

interface Waiting {
  readonly xid: number;
  resolve(reply: Reply): void;
  reject(error: Error): void;
}

export class Session implements AsyncDisposable {
  private readonly socket: Socket;
  private readonly clock: Clock;
  private readonly frames = new Frames();
  /** Waits for the answer to the first message. */
  private opening: { resolve(): void; reject(error: Error): void } | null = null;
  private waiting: Waiting | null = null;
  private xid = 0;
  /** Why the session is over; null as long as it is not. */
  private over: string | null = null;
  private closing = false;
  private cancelPing = (): void => undefined;
  private readonly closed: Promise<void>;

  /** The socket must be connected. */
  constructor(socket: Socket, clock: Clock) {
    this.socket = socket;
    this.clock = clock;
    socket.on('data', piece => this.take(piece));
    socket.on('end', () => this.end('closed by the server (EOF)'));
    socket.on('error', (error: NodeJS.ErrnoException) => this.end(`connection lost (${error.code ?? error.message})`));
    this.closed = new Promise(resolve => socket.once('close', () => resolve()));
    void this.closed.then(() => this.end('connection closed'));
  }

  /** True when nothing can be asked any more. */
  get ended(): boolean {
    return this.over !== null || this.closing;
  }

  /** Sends the first message and waits for the answer. */
  begin(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.opening = { resolve, reject };
      this.socket.write(connectRequest(sessionTimeoutMs));
    });
  }

  /**
   * Sends one request at a time, and waits for its answer as long as the connection is open. Rejects with a
   * `DefiniteError` when the request was not sent, and with another error when the answer will not come.
   */
  request(type: number, ...body: readonly Buffer[]): Promise<Reply> {
    if (this.ended) {
      return Promise.reject(new DefiniteError(`not sent, because the session is over: ${this.over ?? 'closed by us'}`));
    }
    assert(this.waiting === null, 'a session carries one request at a time');
    this.xid = this.xid === 0x7fff_ffff ? 1 : this.xid + 1;
    const { xid } = this;
    return new Promise((resolve, reject) => {
      this.waiting = { xid, resolve, reject };
      this.socket.write(frame(int32(xid), int32(type), ...body));
    });
  }

  /** Tells the server, so that it ends the session now and not after its timeout. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.ended) return;
    this.closing = true;
    this.cancelPing();
    const cancel = this.clock.schedule(closeDeadlineMs, () => this.end('closed by us'));
    this.socket.write(frame(int32(0), int32(requests.closeSession)));
    await this.closed;
    cancel();
  }

  /** Closes the connection and rejects whatever waits for an answer. */
  end(reason: string): void {
    if (this.over !== null) return;
    this.over = reason;
    this.cancelPing();
    this.socket.destroy();
    this.opening?.reject(new Error(`no session: ${reason}`));
    this.waiting?.reject(new Error(reason));
    this.opening = null;
    this.waiting = null;
  }

  private take(piece: Buffer): void {
    if (this.over !== null) return;
    try {
      for (const bytes of this.frames.push(piece)) {
        const reader = new Reader(bytes);
        if (this.opening === null) this.answer(reader);
        else this.opened(reader);
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.end(`not ZooKeeper's protocol: ${error.message}`);
    }
  }

  private opened(reader: Reader): void {
    reader.int32();
    const timeoutMs = reader.int32();
    if (timeoutMs <= 0) {
      this.end('the server granted none');
      return;
    }
    this.opening?.resolve();
    this.opening = null;
    // Pings also while a request waits, because the server counts the time since it received anything.
    const ping = frame(int32(xids.ping), int32(requests.ping));
    this.cancelPing = every(this.clock, timeoutMs / 3, () => this.socket.write(ping));
  }

  private answer(reader: Reader): void {
    const xid = reader.int32();
    if (xid === xids.ping || xid === xids.watchEvent) return;
    reader.int64();
    const error = reader.int32();
    const { waiting } = this;
    if (waiting?.xid === xid) {
      this.waiting = null;
      waiting.resolve({ error, body: reader });
    } else if (this.closing && xid === 0) {
      this.end('closed by us');
    } else {
      this.end(`the server answered request ${xid}, for which nobody waits`);
    }
  }
}
