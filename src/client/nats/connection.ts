/**
 * The text protocol of NATS, as far as requests and their replies need it: each request names an inbox of its own, where
 * the reply arrives. Two servers may answer one request, the one with an error and the other with the message. Only the first reply counts.
 *
 * The server asks now and then whether the client still lives (PING). That is answered together with the next request, so a
 * client that asks nothing for some minutes is disconnected.
 *
 * Source: the client protocol in the documentation of NATS, tried with nats-server 2.9.10.
 */
import { parseJsonObject } from '../../base/json-object.ts';
import { type ConnectOptions, connectTo } from '../socket.ts';
import { ProtocolError, SocketConnection } from '../socket-connection.ts';

export interface NatsRequest {
  readonly subject: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface NatsReply {
  /** In place of a message the server may send a status: 503, nobody listens on this subject; 404, there is no message. */
  readonly status: number | null;
  readonly body: string;
}

export type NatsConnection = SocketConnection<NatsRequest | 'hello', NatsReply>;

interface Login {
  readonly user: string;
  readonly pass: string;
}

const inbox = '_INBOX.ordeal';

/** Rejects when there is no server: nothing of an operation was sent. */
export async function openConnection(
  options: ConnectOptions,
  login?: Login,
): Promise<NatsConnection & { readonly serverName: string }> {
  return await connectTo(options, async socket => {
    const parser = new ReplyParser();
    // Unique in the whole cluster, which delivers a reply wherever somebody listens for it.
    const { localPort, remoteAddress, remotePort } = socket;
    const client = `${localPort}-${remoteAddress}-${remotePort}`.replaceAll(/[.:]/g, '-');
    const inboxes = `${inbox}.${client}`;
    let asked = 0;
    const connection: NatsConnection = new SocketConnection(socket, {
      encode(request) {
        if (request === 'hello') return hello(inboxes, login);
        parser.awaited = `${inboxes}.${++asked}`;
        return `${parser.takePong()}${encoded(request, parser.awaited, login)}`;
      },
      push: piece => parser.push(piece),
    });
    await connection.ask('hello');
    return Object.assign(connection, { serverName: parser.serverName });
  });
}

function hello(inboxes: string, login?: Login): string {
  const options = {
    verbose: false,
    pedantic: false,
    lang: 'ordeal',
    version: '1',
    headers: true,
    no_responders: true,
    ...login,
  };
  return `CONNECT ${JSON.stringify(options)}\r\nSUB ${inboxes}.* 1\r\nPING\r\n`;
}

function encoded({ subject, headers = {}, body }: NatsRequest, replyTo: string, login?: Login): string {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  // The system account ignores a request with an empty list of headers.
  if (login && lines.length === 0) return `PUB ${subject} ${replyTo} ${Buffer.byteLength(body)}\r\n${body}\r\n`;
  const head = `NATS/1.0\r\n${lines.join('')}\r\n`;
  const [headBytes, bytes] = [Buffer.byteLength(head), Buffer.byteLength(head + body)];
  return `HPUB ${subject} ${replyTo} ${headBytes} ${bytes}\r\n${head}${body}\r\n`;
}

const firstLine = /^([^\r]*)\r\n/;
/** `MSG subject sid [reply] bytes`, or `HMSG subject sid [reply] bytesOfHeaders bytes` */
const message = /^H?MSG (\S+) 1 (?:.*? )??(?:(\d+) )?(\d+)$/;

/** Keeps what is incomplete, so the boundaries of the chunks do not matter. */
class ReplyParser {
  /** The inbox of the request that has no reply yet. */
  awaited: string | null = null;
  /** From the server's greeting. */
  serverName = '';
  /** One character for each byte, since lengths are in bytes. */
  private rest = '';
  private owesPong = false;

  takePong(): string {
    const owes = this.owesPong;
    this.owesPong = false;
    return owes ? 'PONG\r\n' : '';
  }

  push(piece: Buffer): readonly NatsReply[] {
    this.rest += piece.toString('latin1');
    const replies: NatsReply[] = [];
    for (;;) {
      const reply = this.next();
      if (reply === null) return replies;
      if (reply !== 'other') replies.push(reply);
    }
  }

  /** Null when the next message is incomplete; `other` for one that answers nothing. */
  private next(): NatsReply | 'other' | null {
    const [all, line = ''] = firstLine.exec(this.rest) ?? [];
    if (all === undefined) return null;
    const found = message.exec(line);
    if (found) {
      const reply = this.reply(all.length, Number(found[2] ?? 0), Number(found[3]));
      if (reply === null) return null;
      if (found[1] !== this.awaited) return 'other';
      this.awaited = null;
      return reply;
    }
    this.rest = this.rest.slice(all.length);
    if (line === 'PONG') return { status: null, body: '' };
    if (line === 'PING') this.owesPong = true;
    else if (line.startsWith('INFO ')) this.serverName = String(parseJsonObject(line.slice(5))?.['server_name']);
    else if (line !== '+OK') throw new ProtocolError(line.slice(0, 200));
    return 'other';
  }

  private reply(start: number, headBytes: number, bytes: number): NatsReply | null {
    const end = start + bytes;
    if (this.rest.length < end + 2) return null;
    const head = this.rest.slice(start, start + headBytes);
    const body = Buffer.from(this.rest.slice(start + headBytes, end), 'latin1').toString();
    this.rest = this.rest.slice(end + 2);
    const status = /^NATS\/1\.0 (\d+)/.exec(head)?.[1];
    return { status: status === undefined ? null : Number(status), body };
  }
}
