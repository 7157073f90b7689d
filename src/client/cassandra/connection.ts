/**
 * A connection to one node of Cassandra, by version 4 of its native protocol. It carries one request at a time.
 *
 * Source: `doc/native_protocol_v4.spec` of Cassandra.
 */
import { Frames } from '../frames.ts';
import { type ConnectOptions, connectTo } from '../socket.ts';
import { SocketConnection } from '../socket-connection.ts';
import { bytes, int16, int8, Reader, text } from '../wire.ts';

/** The kinds of requests and answers. */
export const opcodes = { error: 0, startup: 1, ready: 2, authenticate: 3, query: 7, result: 8 } as const;

export interface CassandraRequest {
  readonly opcode: number;
  readonly body: Buffer;
}

export interface CassandraAnswer {
  readonly opcode: number;
  readonly body: Reader;
}

export type CassandraConnection = SocketConnection<CassandraRequest, CassandraAnswer>;

const version = 4;
/** Version, flags, the number that an answer repeats, and the opcode. */
const headerBytes = 5;

/** Set when the node begins its answer with remarks, such as that a query is slow. */
const warnings = 0x08;

function answerIn(frame: Buffer): CassandraAnswer {
  const body = new Reader(frame);
  body.int8();
  const flags = body.int8();
  body.int16();
  const opcode = body.int8();
  for (let left = flags & warnings ? body.int16() : 0; left > 0; left--) body.text();
  return { opcode, body };
}

/** Rejects when the node does not accept clients, or asks for a password. */
export async function openConnection(options: ConnectOptions): Promise<CassandraConnection> {
  return await connectTo(options, async socket => {
    const frames = new Frames(headerBytes);
    const connection: CassandraConnection = new SocketConnection(socket, {
      // The number is always 0, because there is only one request to be answered.
      encode: ({ opcode, body }) => Buffer.concat([int8(version), int8(0), int16(0), int8(opcode), bytes(body)]),
      push: piece => frames.push(piece).map(answerIn),
    });
    const startup = Buffer.concat([int16(1), text('CQL_VERSION'), text('3.0.0')]);
    const { opcode } = await connection.ask({ opcode: opcodes.startup, body: startup });
    if (opcode === opcodes.ready) return connection;
    throw new Error(opcode === opcodes.authenticate ? 'the node requires a password' : 'the node accepts no clients');
  });
}
