/**
 * The CPU time of `ordeal run` at full speed, with its check and its report, beside a plain Node loop that sends the same
 * number of operations to the same server. Needs a build, bash, GNU time and `redis-server`.
 *
 *     node bench/run/cost.mjs [--seconds 10] [--rounds 3] [http] [redis]
 *
 * Both times are those of whole processes, without the server. The table has the round with the median ratio.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once as event } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { count, machine, once, ordeal, table } from '../checker/measure.mjs';
import { temporaryDirectory } from '../checker/temporary.mjs';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '10' }, rounds: { type: 'string', default: '3' } },
});
const clients = 10;
const limitSeconds = 600;
const directory = temporaryDirectory();

const stores = {
  http: {
    command: port => [process.execPath, join(import.meta.dirname, 'http-store.mjs'), port],
    client: port => ({
      port,
      functions: {
        read: { request: 'GET /kv/{run.namespace}-{key}', ok: { status: 200, value: '$.value' }, 'not-found': 404 },
        write: { request: { method: 'PUT', path: '/kv/{run.namespace}-{key}', body: { value: '{value}' } }, ok: 200 },
        cas: {
          request: { method: 'POST', path: '/kv/{run.namespace}-{key}', body: { from: '{from}', to: '{to}' } },
          ok: 200,
          refused: 409,
        },
      },
    }),
  },
  redis: {
    command: port => ['redis-server', '--bind', '127.0.0.1', '--port', port, '--save', ''],
    client: () => 'redis',
  },
};

const rows = [];
for (const name of positionals.length > 0 ? positionals : Object.keys(stores)) {
  assert(name in stores, `the stores are ${Object.keys(stores).join(', ')}`);
  const rounds = [];
  while (rounds.length < Number(options.rounds)) rounds.push(await withServer(name, port => compare(name, port)));
  rounds.sort((one, other) => one.ratio - other.ratio);
  const { operations, ours, plain, ratio } = rounds[rounds.length >> 1];
  const range = `${rounds[0].ratio.toFixed(2)}–${rounds.at(-1).ratio.toFixed(2)}`;
  rows.push([name, count(operations), count(operations / ours), count(operations / plain), ratio.toFixed(2), range]);
}
console.log(`${machine()}\n`);
console.log(table(['Store', 'Operations', 'ordeal, per CPU second', 'Plain loop', 'Ratio', 'Range'], rows));

function compare(name, port) {
  const configuration = join(directory, 'ordeal.yaml');
  const out = join(directory, 'out');
  const system = { endpoints: { a: `127.0.0.1:${port}` }, client: stores[name].client(port), 'keep-data': true };
  writeFileSync(configuration, JSON.stringify({ system, workload: 'lin-kv' }));
  const flags = `--nemesis none --rate 0 --concurrency ${clients} --time-limit ${options.seconds}s --seed 1`;
  const ours = once([...ordeal, 'run', configuration, ...flags.split(' '), '--out', out], limitSeconds);
  assert.equal(ours.status, 0, ours.stdout + ours.stderr);
  const operations = invocationsIn(readFileSync(join(out, 'latest/history.jsonl')));
  rmSync(out, { recursive: true });
  const loop = join(import.meta.dirname, 'plain-loop.mjs');
  const plain = once([process.execPath, loop, name, port, clients, operations], limitSeconds);
  assert.equal(plain.status, 0, plain.stderr);
  return { operations, ours: ours.seconds, plain: plain.seconds, ratio: ours.seconds / plain.seconds };
}

function invocationsIn(history) {
  let found = 0;
  for (let at = history.indexOf('"invoke"'); at >= 0; at = history.indexOf('"invoke"', at + 1)) found++;
  return found;
}

async function withServer(name, measure) {
  const port = await freePort();
  const [program, ...words] = stores[name].command(port);
  const server = spawn(program, words, { cwd: directory, stdio: 'ignore' });
  const stop = () => server.kill('SIGKILL');
  process.once('exit', stop);
  await event(server, 'spawn');
  while (!(await isListening(port))) {
    assert.equal(server.exitCode, null, `${program} has exited`);
    await setTimeout(50);
  }
  const result = measure(port);
  process.off('exit', stop);
  stop();
  return result;
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await event(server, 'listening');
  const { port } = server.address();
  await event(server.close(), 'close');
  return port;
}

async function isListening(port) {
  const socket = connect(port, '127.0.0.1');
  try {
    await event(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
