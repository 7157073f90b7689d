/**
 * What a crash state costs. Needs Linux, Go, Docker and an idle machine, because it counts the CPU time of the whole machine.
 *
 *     node bench/crash-states/rate/run.mjs RELEASE/dist/ordeal.cjs [--for 60s] [--only small|etcd]
 *
 * small  states a minute on one node that starts at once, with this build and with that release
 * etcd   CPU time of a state on three nodes, beside a plain restart loop
 *
 * The rate is taken from the end of the first state to the end of the last, and so includes further recordings. The CPU time is the
 * median, because some states of etcd fail, and then wait for a deadline.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { temporaryDirectory } from '../../checker/temporary.mjs';
import { restartEtcd } from './etcd-loop.mjs';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { for: { type: 'string', default: '60s' }, only: { type: 'string' } },
});
const current = join(import.meta.dirname, '../../../dist/ordeal.cjs');
const folder = temporaryDirectory();
const docker = (...words) => execFileSync('docker', words, { encoding: 'utf8' }).trim();

if (flags.only !== 'etcd') {
  // Release 1.2.0 gets no result for the crash states of `write-once`.
  const store = [smallStore(), '--workload', 'rw-kv'];
  const release = await audit(positionals[0], store, 'release');
  const ours = await audit(current, store, 'small');
  assert.deepEqual([release.status, ours.status], [0, 0]);
  console.log('small', { release, ours, ratio: ours.perMinute / release.perMinute });
}
if (flags.only !== 'small') {
  const ours = await audit(current, ['etcd', '--converge-within', '3s'], 'etcd');
  const samples = [];
  await restartEtcd(etcdProgram(), { rounds: 15, onRound: () => samples.push(sample(samples.length)) });
  const loop = costOf(samples);
  console.log('etcd', { loop, ours, ratio: ours.cpuMsEach / loop.cpuMsEach });
}

function smallStore() {
  const env = { ...process.env, CGO_ENABLED: '0' };
  execFileSync('go', ['build', '-o', join(folder, 'store'), join(import.meta.dirname, 'store.go')], { env });
  const functions = {
    read: { request: 'GET /{key}', ok: { status: 200, value: 'body' }, 'not-found': 404 },
    write: { request: { method: 'PUT', path: '/{key}', body: '{value}' }, ok: 200 },
  };
  const container = { image: 'debian:bookworm-slim', volumes: [`${folder}/store:/store:ro`], command: ['/store'] };
  const system = { ...container, data: '/data', ports: [8080], ready: '/', client: { port: 8080, functions } };
  writeFileSync(join(folder, 'small.yaml'), JSON.stringify({ system, nodes: 1 }));
  return join(folder, 'small.yaml');
}

/** Copied from the image of the built-in store. */
function etcdProgram() {
  const out = join(folder, 'image');
  const run = ['run', 'etcd', '--nodes', '1', '--fault', 'none', '--time-limit', '1s', '--out', out];
  execFileSync(process.execPath, [current, ...run], { stdio: 'ignore' });
  const [image] = /ordeal\/etcd:[\w.]+/.exec(readFileSync(join(out, 'latest/environment.json'), 'utf8'));
  docker('run', '--rm', '-v', `${out}:/out`, '--entrypoint', 'sh', image, '-c', 'cp "$(command -v etcd)" /out');
  return join(out, 'etcd');
}

async function audit(ordeal, store, name) {
  const out = join(folder, name);
  const words = ['audit', ...store, '--fault', 'crash-state', '--for', flags.for, '--jobs', '1', '--seed', '1'];
  const child = spawn(process.execPath, [ordeal, ...words, '--out', out], { stdio: 'ignore' });
  const samples = [];
  const watch = setInterval(() => {
    const count = statesIn(join(out, 'journals'));
    if (count > (samples.at(-1)?.count ?? 0)) samples.push(sample(count));
  }, 500);
  const [status] = await once(child, 'exit');
  clearInterval(watch);
  return { status, ...costOf(samples) };
}

/** Controls and the tries of shrinking cost as much, and count too. */
function statesIn(journals) {
  const [file] = existsSync(journals) ? readdirSync(journals).filter(name => name.endsWith('.jsonl')) : [];
  const lines = file ? readFileSync(join(journals, file), 'utf8').split('\n') : [];
  return lines.filter(line => line.includes('"crashState"')).length;
}

function sample(count) {
  const cpuMs = cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0);
  return { count, cpuMs, wallMs: performance.now() };
}

function costOf(samples) {
  const change = field => samples.at(-1)[field] - samples[0][field];
  const states = change('count');
  const perMinute = Math.round((60_000 * states) / change('wallMs'));
  const costs = samples.slice(1).map((each, at) => (each.cpuMs - samples[at].cpuMs) / (each.count - samples[at].count));
  return { states, perMinute, cpuMsEach: Math.round(costs.toSorted((one, other) => one - other)[costs.length >> 1]) };
}
