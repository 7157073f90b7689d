/**
 * The peer of `cost.mjs`: clients that read, write and compare-and-set in a loop, and neither record nor check anything.
 *
 *     node plain-loop.mjs http|redis PORT CLIENTS OPERATIONS
 */
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { connect } from 'node:net';

const host = '127.0.0.1';
const [port, clients, operations] = process.argv.slice(3).map(Number);

function httpClient() {
  const agent = new Agent({ keepAlive: true });
  const send = (method, key, body) =>
    new Promise((resolve, reject) => {
      const headers = body && { 'content-type': 'application/json' };
      const sent = request({ host, port, agent, method, headers, path: `/kv/${key}` }, response => {
        let text = '';
        response.on('data', piece => (text += piece));
        response.on('end', () => resolve(JSON.parse(text)));
      });
      sent.on('error', reject).end(body && JSON.stringify(body));
    });
  return {
    read: key => send('GET', key),
    write: (key, value) => send('PUT', key, { value }),
    cas: (key, from, to) => send('POST', key, { from, to }),
    close: () => agent.destroy(),
  };
}

const compareAndSet = `
if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[2])
return 1`;

/** Replies are short, so each arrives in one piece. */
async function redisClient() {
  const socket = connect({ host, port, noDelay: true });
  await once(socket, 'connect');
  let answer;
  socket.on('data', piece => answer(piece.toString()));
  const send = (...words) =>
    new Promise(resolve => {
      answer = resolve;
      socket.write(`*${words.length}\r\n${words.map(word => `$${word.length}\r\n${word}\r\n`).join('')}`);
    });
  return {
    read: key => send('GET', key),
    write: (key, value) => send('SET', key, String(value)),
    cas: (key, from, to) => send('EVAL', compareAndSet, '1', key, String(from), String(to)),
    close: () => socket.end(),
  };
}

let sent = 0;

/** The shares are those of `lin-kv`: 40% reads, 15% writes and 45% compare-and-sets. */
async function loop(client) {
  while (sent < operations) {
    const number = sent++;
    const key = `plain${Math.floor(number / 200)}`;
    if (number % 20 < 8) await client.read(key);
    else if (number % 20 < 11) await client.write(key, number);
    else await client.cas(key, number - 1, number);
  }
  client.close();
}

const open = { http: httpClient, redis: redisClient }[process.argv[2]];
await Promise.all(Array.from({ length: clients }, async () => await loop(await open())));
