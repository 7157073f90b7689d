/**
 * `ordeal init --observe` finds what the compose file does not reveal, and reports a configuration that does not work.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { packageFile } from '../../../src/base/package-files.ts';
import { Workplace } from '../../promises/ordeal.ts';
import { requested, runsEverything } from '../../requested.ts';

const build = packageFile('src/stores/redis/cluster/image');
/** Neither the program nor its port can be read from this. */
const hidden = (flags: string) => ({ build, entrypoint: ['sh', '-c', `exec /usr/bin/red?s-server ${flags}`] });

async function observed(services: object, ...flags: readonly string[]) {
  using workplace = new Workplace();
  // Without a name, each test would build an image that is named after its temporary folder.
  writeFileSync(join(workplace.out, 'cluster.yml'), stringify({ name: 'observed', services }));
  writeFileSync(join(workplace.out, '.env'), 'STORE_KEY=hunter2-hunter2');
  vi.stubEnv('TMPDIR', workplace.out);
  const ended = await workplace.ordeal('init', 'cluster.yml', '--observe', ...flags).finally(() => vi.unstubAllEnvs());
  const text = readFileSync(join(workplace.out, 'ordeal.yaml'), 'utf8');
  return { ...ended, text, system: parse(text).system };
}

test('it finds the node, its port, protocol and password, and leaves out a job', async () => {
  const { exit, stdout, stderr, text, system } = await observed({
    a: hidden('--port $$((7000+1)) --requirepass ${STORE_KEY}'),
    b: hidden('--version'),
  });
  expect(exit, stderr).toBe(0);
  const client = { system: 'redis', ports: [7001] };
  expect(system).toEqual({
    compose: 'cluster.yml',
    nodes: ['a'],
    jobs: ['b'],
    client,
    connection: { password: '${STORE_KEY}' },
  });
  expect(text + stdout + stderr).not.toMatch(/guess|hunter2/);
});

test('a node that crashes fails the self-test instead of being left out', async () => {
  const { exit, stderr, system } = await observed({ a: hidden('--protected-mode no'), b: hidden('--no-such-flag') });
  expect([exit, system.nodes]).toEqual([64, ['a', 'b']]);
  expect(stderr).toContain('NODE_NOT_READY');
});

// Each of its starts outlasts the usual deadline of a minute.
if (runsEverything())
  test('it waits for a slow starter with progress, and writes its deadline', { timeout: 600_000 }, async () => {
    const entrypoint = ['sh', '-c', 'sleep 65; exec redis-server --protected-mode no'];
    const { exit, stderr, system } = await observed({ a: { build, entrypoint, expose: [6379] } });
    expect(exit, stderr).toBe(0);
    expect(stderr).toContain('waiting for a:6379 to listen');
    expect(system.ready.within).toMatch(/^[4-9]m$/);
  });

const forbidding = `
from http.server import *
class Handler(BaseHTTPRequestHandler):
    def do_GET(self): self.send_error(403)
    do_PUT = do_GET
ThreadingHTTPServer(('', 8080), Handler).serve_forever()`;

test('two curl lines give the nodes, a client, a data folder, a primary rule, and a gate without the data that the store alters', async () => {
  const member = (name: string, port: number) => ({
    build: packageFile('examples/compose-store'),
    command: [
      'sh',
      '-c',
      `sed 's/{"role": .*}/{"leader": PRIMARY}/; s/path.rsplit/path.lower().rsplit/' /store.py > /s.py; exec python3 /s.py`,
    ],
    environment: { MEMBER: name, PRIMARY: 'a' },
    ports: [`${port}:8080`],
    volumes: ['/data'],
    depends_on: ['keys', 'unsealer'],
  });
  // The same program on the same port, but a store of its own.
  const keys = {
    ...member('a', 9000),
    volumes: [],
    tmpfs: ['/data'],
    depends_on: [],
    environment: { MEMBER: 'k', PRIMARY: 'k' },
  };
  // Another one, which rejects our requests.
  const unsealer = {
    ...keys,
    ports: ['9003:8080'],
    command: ['python3', '-c', forbidding],
  };
  const lines = `curl -X PUT localhost:9001/kv/colour -d '{"value": "red"}'\ncurl localhost:9001/kv/colour`;
  const { exit, stdout, stderr, system, text } = await observed(
    { keys, unsealer, a: member('a', 9001), b: member('b', 9002) },
    '--curl',
    lines,
    '--consistency',
    'linearizable',
  );
  expect(exit, stderr).toBe(0);
  expect(system).toMatchObject({
    nodes: ['a', 'b'],
    data: '/data',
    primary: { json: { '$.leader': '{node}' } },
    client: { port: 8080, functions: { read: { request: 'GET /kv/{key}' } } },
  });
  expect(parse(text)).toMatchObject({
    'data-kinds': ['large', 'unicode', 'large-integers'],
    profiles: { gate: { alongside: ['write-once'] } },
  });
  expect(stdout).toMatch(/unsealer only supports the store[^]*unsealer rejects the operations/);
  expect(stdout).toContain('--data-kinds similar-keys');
  expect(text).not.toContain('guess');
  expect(stdout).toMatch(/rolling-upgrade +upgrade-to: /);
  expect(stdout).not.toMatch(/data: |primary: /);
});

// Each workload that the server rejects takes 10 s, so this needs ORDEAL_GREETINGS=all.
if (requested('ORDEAL_GREETINGS') === 'all')
  test('a server with only GET and SET gets rw-kv', { timeout: 600_000 }, async () => {
    const without = ['SADD', 'EVAL', 'EVALSHA', 'WATCH'].map(name => `--rename-command ${name} no-${name}`);
    const { exit, stderr, text } = await observed({ a: hidden(`--protected-mode no ${without.join(' ')}`) });
    expect(exit, stderr).toBe(0);
    expect(text).toMatch(/^workload: rw-kv/m);
  });
