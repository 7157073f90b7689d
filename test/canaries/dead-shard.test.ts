/** One of 64 shards accepts no write after a failover. The run is too short to have a key on it. */
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

const functions = {
  read: { request: 'GET /{key}', ok: { status: 200, value: 'body' }, 'not-found': 404 },
  write: { request: { method: 'PUT', path: '/{key}', body: '{value}' }, ok: 200, fail: 503 },
  'clean-up-key': { request: 'DELETE /{key}', ok: 200 },
};

test.for([
  [null, 0],
  [41, 1],
] as const)('the dead shard is %s', async ([dead, exit], { expect }) => {
  using place = new Workplace();
  const [hit, away, file] = ['hit', 'away', 'ordeal.yaml'].map(name => join(place.out, name));
  const data = new Map<string, string>();
  async function respond(request, response) {
    const { method, url: key } = request;
    const body = await text(request);
    if (method === 'GET') return response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));
    if (method === 'PUT' && key.match(/\d*$/)[0] % 64 === dead && existsSync(hit)) return response.writeHead(503).end();
    if (method === 'PUT') data.set(key, body);
    else data.delete(key);
    return response.end();
  }
  const server = createServer((request, response) => void respond(request, response)).listen(0, '127.0.0.1');
  using _ = { [Symbol.dispose]: () => server.close() };
  await once(server, 'listening');
  const failover = { for: '200ms', begin: `touch ${hit} ${away}`, end: `rm -f ${away}`, proof: `test -e ${away}` };
  const system = {
    endpoints: { a: `127.0.0.1:${server.address().port}` },
    client: { functions },
    faults: { failover },
  };
  const settings = { workload: 'rw-kv', rate: 100, timeout: '10s', 'converge-within': '1s', 'stable-for': '0s' };
  writeFileSync(file, JSON.stringify({ system, ...settings }));
  const ended = await place.ordeal('run', file, '--time-limit', '4s', '--seed', '1');
  expect(ended.exit, ended.stdout + ended.stderr).toBe(exit);
  expect(/other\s+keys\s+worked/.test(ended.stdout)).toBe(dead !== null);
  expect(data.size).toBe(0);
});
