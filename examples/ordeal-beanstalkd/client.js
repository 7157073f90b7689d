/** One connection to beanstalkd. It never retries: the outcome of a request without a response is unknown. */
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';
import { DefiniteError } from 'ordeal';

export const port = 11300;

/** The responses to `put` with which the server has stored nothing; see doc/protocol.txt of beanstalkd. */
const rejections = ['DRAINING', 'JOB_TOO_BIG', 'EXPECTED_CRLF'];

export async function connect({ endpoint, node }) {
  const { host, port: reachablePort } = endpoint(node, port);
  const socket = createConnection({ host, port: reachablePort, noDelay: true });
  await once(socket, 'connect');
  const lines = createInterface({ input: socket, crlfDelay: Infinity });
  const reader = lines[Symbol.asyncIterator]();
  lines.on('error', () => lines.close());

  async function nextLine() {
    const { value, done } = await reader.next();
    if (done) throw new Error('the connection was closed');
    return value;
  }

  async function send(request) {
    socket.write(`${request}\r\n`);
    return (await nextLine()).split(' ');
  }

  async function put(value) {
    const body = JSON.stringify(value);
    const [status, id] = await send(`put 0 0 60 ${Buffer.byteLength(body)}\r\n${body}`);
    if (status === 'INSERTED') return Number(id);
    throw rejections.includes(status) ? new DefiniteError(status) : new Error(status);
  }

  async function peek(id) {
    const [status] = await send(`peek ${id}`);
    if (status === 'FOUND') return JSON.parse(await nextLine());
    if (status === 'NOT_FOUND') return null;
    throw new DefiniteError(status);
  }

  async function dequeue() {
    const [status, id] = await send('reserve-with-timeout 0');
    if (status === 'TIMED_OUT') return null;
    if (status !== 'RESERVED') throw new DefiniteError(status);
    const value = JSON.parse(await nextLine());
    await send(`delete ${id}`);
    return value;
  }

  const operations = {
    enqueue: ({ value }) => put(value).then(() => value),
    dequeue,
    put: ({ value }) => put(value),
    peek: ({ value }) => peek(value),
  };

  return {
    get ended() {
      return socket.destroyed;
    },
    invoke: async invocation => ({ type: 'ok', value: await operations[invocation.f](invocation) }),
    [Symbol.asyncDispose]: async () => void socket.destroy(),
  };
}
