/**
 * The peer of `cost.mjs`: clients that read, write and delete in a loop, and neither record nor check anything. Prints its seconds.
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
    delete: key => send('DELETE', key),
    close: () => agent.destroy(),
  };
}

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
    delete: key => send('DEL', key),
    close: () => socket.end(),
  };
}

let sent = 0;

/** The shares are those of `old-keys`, about: 55% reads, 35% writes and 10% deletes. */
async function loop(client) {
  while (sent < operations) {
    const number = sent++;
    const key = `plain${number % 101}`;
    if (number % 20 < 11) await client.read(key);
    else if (number % 20 < 18) await client.write(key, number);
    else await client.delete(key);
  }
  client.close();
}

const open = { http: httpClient, redis: redisClient }[process.argv[2]];
const began = performance.now();
await Promise.all(Array.from({ length: clients }, async () => await loop(await open())));
console.log((performance.now() - began) / 1000);
