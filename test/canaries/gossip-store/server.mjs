/**
 * An eventually consistent map in memory, whose nodes pull each other's changes. Usage: server.mjs BUG NODE PEER...
 *
 * With the bug `last-arrival`, the change that arrives last wins, so replicas disagree permanently.
 */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';

const [bug, node, ...peers] = process.argv.slice(2);
const versions = new Map();
const ownChanges = [];

function merge(change) {
  const held = versions.get(change.key);
  const isNewer = !held || (change.depth - held.depth || change.node.localeCompare(held.node)) > 0;
  if (isNewer || bug === 'last-arrival') versions.set(change.key, change);
}

async function pull(peer) {
  for (let seen = 0; ; await setTimeout(200)) {
    const request = fetch(`http://${peer}:8080/changes/${seen}`, { signal: AbortSignal.timeout(2000) });
    const changes = await request.then(response => response.json()).catch(() => []);
    changes.forEach(merge);
    seen += changes.length;
  }
}

async function respond(request) {
  const { method, url: key } = request;
  if (key.startsWith('/changes/')) return JSON.stringify(ownChanges.slice(Number(key.split('/')[2])));
  if (method === 'GET') return versions.get(key)?.value;
  const value = await text(request);
  const change = { key, value, node, depth: (versions.get(key)?.depth ?? 0) + 1 };
  ownChanges.push(change);
  merge(change);
  return '';
}

createServer((request, response) => {
  respond(request).then(
    body => response.writeHead(body === undefined ? 404 : 200).end(body),
    () => response.destroy(),
  );
}).listen(8080);
await Promise.all(peers.map(pull));
