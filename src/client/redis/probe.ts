/**
 * Questions that the harness itself asks a server, on a connection of their own that is closed after the answer.
 */
import type { NodeName } from '../../base/names.ts';
import { type ConnectOptions, connectTo } from '../socket.ts';
import type { Role } from '../../history/event.ts';
import { redisConnection } from './connection.ts';
import { decoded, elements, keyOfRegister, registerPattern, setKey, texts } from './operations.ts';
import { isErrorReply, type Reply, ReplyShapeError } from './resp.ts';

/** Connects, asks, and closes the connection. The deadline is for all of it. */
export async function probe<T>(
  options: ConnectOptions,
  questions: (ask: (...words: readonly string[]) => Promise<Reply>) => Promise<T>,
): Promise<T> {
  return await connectTo(options, async socket => {
    using connection = redisConnection(socket);
    return await questions((...words) => connection.ask(words));
  });
}

export function askOnce(options: ConnectOptions, ...words: readonly string[]): Promise<Reply> {
  return probe(options, ask => ask(...words));
}

/** Null when the server is ready, or a sentence when it says that it is not. Rejects when it does not answer. */
export async function serverReady(node: NodeName, options: ConnectOptions): Promise<string | null> {
  const reply = await askOnce(options, 'PING');
  if (reply === 'PONG') return null;
  return isErrorReply(reply) ? `${node}: ${reply.error}` : `${node} responded to PING with ${JSON.stringify(reply)}`;
}

/** A server leads when it calls itself `master`: after a failover there may be two. */
export async function roleOf(options: ConnectOptions): Promise<Role> {
  const reply = plain(await askOnce(options, 'ROLE'));
  return { leads: Array.isArray(reply) && reply[0] === 'master' };
}

/** Everything that this server holds itself; null when it does not answer, or is still loading its data. */
export async function copyHeldBy(
  workload: string,
  options: ConnectOptions,
): Promise<Readonly<Record<string, unknown>> | null> {
  const held = probe(options, async ask => {
    if (workload === 'g-set') return { [setKey]: elements(plain(await ask('SMEMBERS', setKey))) };
    const names = texts(plain(await ask('KEYS', registerPattern))).toSorted();
    if (names.length === 0) return {};
    const values = plain(await ask('MGET', ...names));
    if (!Array.isArray(values)) throw new ReplyShapeError(values);
    return Object.fromEntries(
      names.flatMap((name, index) => {
        const value = (values as readonly Reply[])[index] ?? null;
        return value === null ? [] : [[keyOfRegister(name), decoded(value)]];
      }),
    );
  });
  return await held.catch(() => null);
}

/** Throws the error of an error reply. */
export function plain(reply: Reply): Reply {
  if (isErrorReply(reply)) throw new Error(reply.error);
  return reply;
}
