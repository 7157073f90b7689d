/** A store describes its shard moves by two commands. It loses the writes that arrive during a move; its twin does not. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

const functions = {
  read: { request: 'GET /kv/{key}', ok: { status: 200, value: 'body' }, 'not-found': 404, fail: 503 },
  write: { request: { method: 'PUT', path: '/kv/{key}', body: '{value}' }, ok: 200, fail: 503 },
};
const moves = [{ fault: 'move-shards', for: '4s' }];
/** It outlasts the timeout between nodes, so a move fails halfway. */
const partition = [{ wait: '1s' }, { fault: 'partition', shape: 'isolate', target: 'one', for: '2s' }];

test.each([
  ['late-freeze', 1, [moves]],
  ['none', 0, [moves, partition]],
])('with the bug %s, the exit code is %i', async (bug, expected, nemeses) => {
  using workplace = new Workplace();
  const file = join(workplace.out, 'ordeal.yaml');
  const system = {
    name: 'sharded-store',
    build: join(import.meta.dirname, 'sharded-store'),
    nodes: 3,
    environment: { BUG: bug, NODE: '{node}' },
    client: { port: 8080, functions },
    maintenance: { 'move-shard': { owner: '/ctl owner/$ORDEAL_KEY', command: '/ctl move/$ORDEAL_KEY/$ORDEAL_MEMBER' } },
  };
  const flags = nemeses.flatMap((steps, at) => {
    const path = join(workplace.out, `nemesis-${at}.yaml`);
    writeFileSync(path, JSON.stringify({ hypothesis: 'A move loses nothing.', steps: [...steps, { wait: '5s' }] }));
    return ['--fault', path];
  });
  writeFileSync(file, JSON.stringify({ system, workload: 'rw-kv', rate: 200, 'time-limit': '5s' }));
  const { exit, stdout, stderr } = await workplace.ordeal('run', file, ...flags);
  expect(exit, stdout + stderr).toBe(expected);
  expect(stdout).toMatch(/\b(\d+) of \1 faults? took effect/);
});
