/**
 * ZooKeeper's four-letter commands: a word in plain text, an answer in plain text, and the server closes the
 * connection. A server without a leader answers them as well.
 */
import { buffer } from 'node:stream/consumers';
import { type ConnectOptions, connectTo } from '../socket.ts';

/** The whole answer. Rejects when it is empty, which is what a proxy gives for a server that is not there. */
export async function askFourLetters(word: 'srvr', options: ConnectOptions): Promise<string> {
  return await connectTo(options, async socket => {
    socket.write(word);
    const answer = (await buffer(socket)).toString();
    if (answer === '') throw new Error('closed the connection without an answer');
    return answer;
  });
}

/** `leader`, `follower` or `standalone`; null for a server that is not serving. */
export function modeIn(answer: string): string | null {
  return /^Mode: (\w+)$/m.exec(answer)?.[1] ?? null;
}

/** The epoch of the last transaction that the server knows, in the upper half of its id; null for a server that is not serving. */
export function epochIn(answer: string): number | null {
  const zxid = /^Zxid: (0x[0-9a-f]+)$/m.exec(answer)?.[1];
  return zxid === undefined ? null : Number(BigInt(zxid) >> 32n);
}
