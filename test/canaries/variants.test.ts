/** An audit drops the wrapper if the store does not start under it, but not if the store responds wrongly under it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

/** Under the wrapper, it is not process 1. */
const server = `
const mode = process.pid === 1 ? 'works' : process.argv[2];
if (mode === 'exits') process.exit(1);
const data = new Map();
let writes = 0;
require('node:http').createServer(async (request, response) => {
  const body = await require('node:stream/consumers').text(request);
  if (request.method === 'PUT') {
    data.set(request.url, mode === 'invents' && ++writes > 30 ? '987654321' : body);
    require('node:fs').appendFileSync('/data/log', body);
  }
  response.writeHead(request.url === '/' || data.has(request.url) ? 200 : 404).end(data.get(request.url));
}).listen(8080);`;

const functions = {
  read: { request: 'GET /{key}', ok: { status: 200, value: 'body' }, 'not-found': 404 },
  write: { request: { method: 'PUT', path: '/{key}', body: '{value}' }, ok: 200 },
};

async function audit(mode: 'exits' | 'invents') {
  using place = new Workplace();
  const [file, program] = ['ordeal.yaml', 'server.cjs'].map(name => join(place.out, name));
  const system = {
    image: 'debian:bookworm-slim',
    nodes: 1,
    volumes: [`${process.execPath}:/usr/bin/node:ro`, `${program}:/server.cjs:ro`],
    command: ['node', '/server.cjs', mode],
    data: '/data',
    ready: '/',
    client: { port: 8080, functions },
  };
  writeFileSync(program, server);
  writeFileSync(
    file,
    JSON.stringify({ system, 'data-kinds': 'none', 'cold-keys': 0, idle: '0s', 'converge-within': '2s' }),
  );
  const fault = mode === 'exits' ? 'crash-point' : 'clock';
  const scope = ['--workload', 'rw-kv', '--fault', fault, '--rate', '100', '--seed', '1'];
  const budget = ['--episodes', '2', '--jobs', '1', '--bail'];
  const { exit, stdout, stderr } = await place.ordeal('audit', file, ...scope, ...budget, '--json');
  return { exit, ...(stdout && JSON.parse(stdout).audits[0]), output: stderr };
}

test.concurrent('a store that does not start under the wrapper lacks its faults', async ({ expect }) => {
  const result = await audit('exits');
  const variants = [{ kind: 'wrapper' }];
  expect(result, result.output).toMatchObject({ exit: 69, passed: 1, findings: [], dropped: [{ variants }] });
  expect(result.output).toContain('not tested with the wrapper');
});

test.concurrent('a store that invents values under the wrapper fails, and the finding says so', async ({ expect }) => {
  const { exit, notes, findings, output } = await audit('invents');
  expect([exit, notes], output).toEqual([1, []]);
  const invented = findings.find(({ guarantee }) => guarantee === 'integrity');
  expect(invented.variants).toEqual([{ kind: 'clocks' }]);
});
