/**
 * A connection to one server by MongoDB's wire protocol: each request and each reply is one document. It carries one request at a time.
 *
 * MongoDB's own driver is not used: when it is bound to one server, it lets a former primary answer reads. Only the package with which
 * the driver encodes documents is.
 *
 * Source: the specification of `OP_MSG` in MongoDB's manual.
 */
import type * as Bson from 'bson';
import { driver } from '../driver.ts';
import { type ConnectOptions, connectTo } from '../socket.ts';
import { ProtocolError, SocketConnection } from '../socket-connection.ts';

export type Document = Readonly<Record<string, unknown>>;

/** Gives replies as they are, whether they are errors or not. */
export type MongodbConnection = SocketConnection<Document, Document>;

const database = 'ordeal';

export interface Greeted {
  readonly connection: MongodbConnection;
  /** What the server says of itself: whether it is the primary, and who else is. */
  readonly hello: Document;
}

/** Rejects when there is no answer to `hello`: nothing of an operation was sent. */
export async function openConnection(options: ConnectOptions): Promise<Greeted> {
  const { serialize, deserialize } = driver('bson', options.directory) as typeof Bson;
  const push = messageReader();
  return await connectTo(options, async socket => {
    const connection: MongodbConnection = new SocketConnection(socket, {
      // The name of the command comes first.
      encode: command => message(serialize({ ...command, $db: command['$db'] ?? database })),
      push: piece => push(piece).map(body => deserialize(body)),
    });
    return { connection, hello: await connection.ask({ hello: 1 }) };
  });
}

const opMsg = 2013;
/** The length of the message, its number, the one that it answers, and the kind of message. */
const headerBytes = 16;
/** Then come four bytes with flags, and one that says that a single document follows. */
const bodyAt = headerBytes + 5;
const longestMessage = 48_000_000;

function message(body: Uint8Array): Buffer {
  const head = Buffer.alloc(bodyAt);
  head.writeInt32LE(bodyAt + body.length);
  head.writeInt32LE(opMsg, headerBytes - 4);
  return Buffer.concat([head, body]);
}

/** Returns the documents that a chunk completes, and keeps the rest. */
function messageReader(): (piece: Buffer) => readonly Buffer[] {
  let rest = Buffer.alloc(0);
  return piece => {
    rest = Buffer.concat([rest, piece]);
    const bodies: Buffer[] = [];
    while (rest.length >= headerBytes) {
      const length = rest.readInt32LE();
      if (length < bodyAt || length > longestMessage || rest.readInt32LE(headerBytes - 4) !== opMsg)
        throw new ProtocolError('this is not a MongoDB response');
      if (rest.length < length) break;
      bodies.push(rest.subarray(bodyAt, length));
      rest = rest.subarray(length);
    }
    return bodies;
  };
}
