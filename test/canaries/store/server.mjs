/** The store behind HTTP, with UDP between its nodes: `node server.mjs KIND BUG NODE n1=ADDRESS,n2=ADDRESS,...` */
import { createSocket } from 'node:dgram';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { machineOf } from './machine.mjs';
import { Store } from './store.mjs';

const [kind, bug, id, peers] = process.argv.slice(2);
const addresses = Object.fromEntries(peers.split(',').map(peer => peer.split('=')));
const socket = createSocket('udp4').bind(7000);
const send = (to, message) => socket.send(JSON.stringify([id, message]), 7000, addresses[to], () => {});
const store = new Store(machineOf({ id, nodes: Object.keys(addresses), folder: '/data', send }), { kind, bug });
socket.on('message', packet => store.receive(...JSON.parse(packet)));

function statusOf({ type, value }) {
  if (type === 'fail') return value === 'refused' ? 409 : 503;
  return type === 'ok' ? 200 : 500;
}

async function respond(request, response) {
  const completion = request.method === 'POST' ? await store.request(await json(request)) : { type: 'ok' };
  response.statusCode = statusOf(completion);
  response.end(JSON.stringify(completion));
}

createServer((request, response) => void respond(request, response).catch(() => response.destroy())).listen(8080);
