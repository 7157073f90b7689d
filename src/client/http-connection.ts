/**
 * One HTTP connection. It opens and keeps the socket itself, so that it knows in which phase something failed.
 *
 * What fails before the request is given to a connected socket is a `DefiniteError`. After that, the operation may have
 * taken effect. A server may close the connection after an answer; the next request then opens a new one first, which
 * is no retry, because nothing of that request was sent.
 *
 * How it can mislead: a proxy accepts connections even when no server listens behind it. So a connection says nothing
 * about the server; only an answer does.
 */
import { Agent, request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { mapValues } from '../base/json-object.ts';
import { jsonExcess, limits } from '../base/limits.ts';
import { couldNotConnect } from './client.ts';
import { type ConnectOptions, connectWithTls } from './socket.ts';

export interface HttpOptions extends ConnectOptions {
  /** Sent with every request that does not set them itself. */
  readonly headers?: Readonly<Record<string, string>>;
}

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
}

export interface HttpAnswer {
  readonly status: number;
  /** By their names in lower case. */
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  /** The driver may have made the status up after losing the connection, so it proves nothing by itself. */
  readonly mayBeLocal?: boolean;
}

/** More than a final read of a large set needs. A longer answer is an error of the server. */
const mostBodyBytes = limits.messageBytes;

export class HttpConnection implements AsyncDisposable {
  private readonly options: Omit<HttpOptions, 'signal'>;
  private readonly agent: Agent;
  private readonly closed = new AbortController();
  private socket: Socket | null = null;

  /** Rejects when it cannot connect. The signal cancels only the connecting. */
  static async opened(options: HttpOptions): Promise<HttpConnection> {
    const connection = new HttpConnection(options);
    await connection.open(options.signal);
    return connection;
  }

  /** Connects when `open` is called, or with the first request. */
  constructor(options: Omit<HttpOptions, 'signal'>) {
    this.options = options;
    // The agent gets our socket and never opens one. It only decides when the socket can be used again.
    this.agent = Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), { createConnection: () => this.socket });
  }

  /** Rejects when it cannot connect. Then nothing was sent. */
  async open(signal?: AbortSignal): Promise<void> {
    this.socket?.destroy();
    const either = AbortSignal.any([this.closed.signal, ...(signal ? [signal] : [])]);
    this.socket = await connectWithTls({ ...this.options, signal: either }, socket => socket);
  }

  /** Rejects with a `DefiniteError` when the request was not sent. Does not follow redirects. */
  async exchange(request: HttpRequest, signal?: AbortSignal): Promise<HttpAnswer> {
    if (!this.socket?.writable || this.socket.readableEnded) await this.open(signal).catch(couldNotConnect);
    return await this.send(request, signal);
  }

  get(path: string, signal?: AbortSignal): Promise<HttpAnswer> {
    return this.exchange({ method: 'GET', path, headers: {}, body: null }, signal);
  }

  private send({ method, path, headers, body }: HttpRequest, signal?: AbortSignal): Promise<HttpAnswer> {
    const { host, port } = this.options.endpoint;
    const length = body === null ? {} : { 'content-length': String(Buffer.byteLength(body)) };
    // Node sends each character of a header as one byte, unless the body is given as text.
    const bytes = mapValues({ ...this.options.headers, ...headers }, text => Buffer.from(text).toString('latin1'));
    return new Promise((resolve, reject) => {
      const request = httpRequest({ agent: this.agent, host, port, method, path, headers: { ...bytes, ...length } });
      // The option `signal` of the request would hide the reason.
      const abort = () => request.destroy(signal?.reason as Error);
      signal?.addEventListener('abort', abort, { once: true });
      const settle = () => signal?.removeEventListener('abort', abort);
      request.on('error', error => {
        settle();
        reject(error);
      });
      request.on('response', response => {
        readBody(response)
          .finally(settle)
          .then(text => resolve(answerOf(response, text)), reject);
      });
      if (signal?.aborted) abort();
      // Sent in one piece, so that a paused server has received all of the request or nothing.
      else request.end(body === null ? undefined : Buffer.from(body));
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.closed.abort(new Error('closed by the client'));
    this.agent.destroy();
    this.socket?.destroy();
  }
}

/** One GET on a connection of its own. */
export async function getOnce(options: HttpOptions, path: string): Promise<HttpAnswer> {
  await using connection = new HttpConnection(options);
  return await connection.get(path, options.signal);
}

const inUtf8 = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();

/** Most callers never read the headers, which take longer to decode than the body. */
function answerOf(response: IncomingMessage, body: string): HttpAnswer {
  return {
    status: response.statusCode ?? 0,
    body,
    get headers() {
      return mapValues(response.headers, each => (typeof each === 'string' ? inUtf8(each) : each?.map(inUtf8)));
    },
  };
}

/** Rejects when the connection ends before the body does. A byte that is not UTF-8 becomes U+FFFD, which no workload writes. */
async function readBody(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  await new Promise((resolve, reject) => {
    response.on('end', resolve).on('error', reject);
    response.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= mostBodyBytes) chunks.push(chunk);
      else response.destroy(new Error(`the response is longer than ${mostBodyBytes} bytes`));
    });
  });
  const body = Buffer.concat(chunks).toString();
  const excess = jsonExcess(body);
  if (excess !== null) throw new Error(`the response ${excess}`);
  return body;
}
