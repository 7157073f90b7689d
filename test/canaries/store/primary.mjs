/** Registers on a fixed primary. A write waits for any follower, or with the argument `first`, only for the first one. */
import { createInterface } from 'node:readline';

const registers = new Map();
const waiting = new Map();
const cluster = { self: '', primary: '', followers: [] };
let lastId = 0;

function send(dest, body) {
  console.log(JSON.stringify({ src: cluster.self, dest, body }));
}

function ask(dest, body) {
  const id = ++lastId;
  send(dest, { ...body, msg_id: id });
  return new Promise(resolve => waiting.set(id, resolve));
}

async function respond(body) {
  const { type, key, value } = body;
  if (type === 'init') {
    const [primary, ...followers] = body.node_ids;
    Object.assign(cluster, { self: body.node_id, primary, followers });
    return {};
  }
  if (type === 'confirm') return {};
  if (cluster.self !== cluster.primary) return await ask(cluster.primary, body);
  if (type === 'read') return registers.has(key) ? { value: registers.get(key) } : { type: 'error', code: 20 };
  if (type !== 'write') return { type: 'error', code: 10 };
  const counted = process.argv.includes('first') ? cluster.followers.slice(0, 1) : cluster.followers;
  await Promise.race(counted.map(node => ask(node, { type: 'confirm' })));
  registers.set(key, value);
  return {};
}

async function receive(line) {
  const { src, body } = JSON.parse(line);
  if ('in_reply_to' in body) waiting.get(body.in_reply_to)?.(body);
  else send(src, { type: `${body.type}_ok`, ...(await respond(body)), in_reply_to: body.msg_id });
}

createInterface({ input: process.stdin }).on('line', line => void receive(line));
