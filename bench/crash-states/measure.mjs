/**
 * Audits stores, and prints for each the crash states tried, their rate, when the first one failed, and the memory and disk used.
 *
 *     node bench/crash-states/measure.mjs GROUP [--for 1m] [--jobs 2] [--seeds 1,2,3] [--only NAME,...] [--out FOLDER]
 *                                         [--ordeal OTHER/dist/ordeal.cjs]
 *
 * mistakes   the six mistakes of test/docker/crash-store, each until it is found, and its correct variant
 * coverage   variants of that store that only get a warning, or cannot be recorded
 * broken     stores of ./store that break one rule of the page cache each, and engines in unsafe settings
 * twins      their correct twins, 20 states each
 * healthy    six engines in their safe settings, 300 states each
 * checkpoint a store whose checkpoint, after every 20,000 writes, has two calls in the wrong order
 * size       etcd 3.5.34 until its first failure, with the usual recording and with one that is ten times as long
 * etcd       the crash states of etcd 3.5.34, until they show its issue 22340
 * audit      ordinary audits of etcd 3.5.34 and 3.5.35, until their crash states end or show etcd's issue 22340
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const text = { type: 'string' };
const options = { for: text, jobs: text, seeds: text, only: text, out: text, ordeal: text };
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const ordeal = values.ordeal ?? fileURLToPath(new URL('../../dist/ordeal.cjs', import.meta.url));
const fixture = fileURLToPath(new URL('../../test/docker/crash-store', import.meta.url));
const out = values.out ?? mkdtempSync(join(tmpdir(), 'crash-states-'));
mkdirSync(out, { recursive: true });

const onlyStates = ['--fault', 'crash-state'];
const mistakes = [
  'no-directory-sync',
  'rename-before-sync',
  'truncate-before-snapshot',
  'acknowledge-before-sync',
  'no-checksum',
  'overwrite-in-place',
];
const rules = ['group', 'dsync', 'msync', 'syncfs', 'order', 'punch', 'parallel'];
const notDurable = 'claims: {except: [{guarantees: durability, under: [power-loss, torn-write], reason: documented}]}';
const isFailure = ({ verdict }) => verdict === 'fail';
const is22340 = state => isFailure(state) && /failed to recover v3 backend/.test(JSON.stringify(state));
const tenTimes = { name: 'ten-times', words: [...etcd('3.5.34').words, '--slower', '10'] };
const groups = {
  mistakes: { time: '1m', flags: onlyStates, until: isFailure, stores: [...mistakes, 'correct'].map(variant) },
  coverage: {
    time: '1m',
    flags: onlyStates,
    stores: ['unsynced-name', 'outside', 'outside-unsynced', 'outside-log', 'mapped'].map(variant),
  },
  healthy: {
    time: '1h',
    flags: [...onlyStates, '--episodes', '305'],
    stores: [
      ...['sqlite:wal,full', 'lmdb:sync', 'leveldb:sync', 'rocksdb:sync'].map(name => small(name)),
      builtIn('postgres'),
      builtIn('mariadb'),
    ],
  },
  broken: {
    time: '2m',
    flags: [...onlyStates, '--bail'],
    stores: [
      ...[...rules, 'backwards', 'rocksdb:no'].map(name => small(name)),
      small('sqlite:wal,off', { environment: 'LOG_FILE: /tmp/log' }),
      ...['sqlite:delete,off', 'lmdb:nosync,writemap'].map(name => small(name, { more: notDurable })),
    ],
  },
  twins: {
    time: '10m',
    flags: [...onlyStates, '--episodes', '21'],
    stores: [
      ...['segments', 'calls:ring', 'rotate', 'protect:format', ...rules.map(name => `${name}:ok`)].map(name =>
        small(name),
      ),
      small('sqlite:wal,normal', { more: notDurable }),
    ],
  },
  checkpoint: {
    time: '5m',
    flags: [...onlyStates, '--bail'],
    stores: [{ name: 'checkpoint', words: [join(import.meta.dirname, 'store/checkpoint.yaml')] }],
  },
  size: { time: '10m', flags: onlyStates, until: isFailure, stores: [etcd('3.5.34'), tenTimes] },
  etcd: { time: '10m', flags: onlyStates, until: is22340, stores: [etcd('3.5.34')] },
  audit: { time: '10m', flags: [], until: is22340, stores: [etcd('3.5.34'), etcd('3.5.35')] },
};

function builtIn(name) {
  return { name, words: [name] };
}

function etcd(version) {
  return { name: `etcd-${version}`, words: ['etcd', '--set', `version=${version}`] };
}

function variant(name) {
  return small(name, { folder: fixture });
}

function small(given, { folder = fileURLToPath(new URL('store', import.meta.url)), environment = '', more = '' } = {}) {
  const name = given.replaceAll(/\W/g, '-');
  const file = join(out, `${name}.yaml`);
  const configuration = readFileSync(join(fixture, 'ordeal.yaml'), 'utf8')
    .replace('build: .', `build: ${folder}`)
    .replace('VARIANT: correct', `VARIANT: '${given}', ${environment}`)
    // Only concurrent writes are committed as a group.
    .replace('rate: 40', `rate: ${name.startsWith('group') ? 400 : 40}`);
  writeFileSync(file, configuration + more);
  return { name, words: [file] };
}

/** Those that have ended, without the controls and the tries of shrinking. */
function statesIn(folder) {
  const journals = join(folder, 'journals');
  const [file] = existsSync(journals) ? readdirSync(journals).filter(name => name.endsWith('.jsonl')) : [];
  const lines = file ? readFileSync(join(journals, file), 'utf8').split('\n').slice(0, -1) : [];
  const runs = lines.flatMap(line => (line.includes('"crashState"') ? [JSON.parse(line)] : []));
  return runs
    .filter(({ role, crashState }) => role === 'episode' && !crashState.isControl)
    .map(run => ({ ...run, ...run.result }));
}

function peakMemoryMiB(pid) {
  const status = existsSync(`/proc/${pid}`) ? readFileSync(`/proc/${pid}/status`, 'utf8') : '';
  return Math.round(Number(/VmHWM:\s*(\d+)/.exec(status)?.[1] ?? 0) / 1024);
}

/** Hard links count once. */
function sizeMiB(folder, isWanted = () => true) {
  const paths = readdirSync(folder, { recursive: true }).filter(path => !path.startsWith('latest') && isWanted(path));
  const sizes = new Map(paths.map(path => lstatSync(join(folder, path))).map(({ ino, size }) => [ino, size]));
  return Number(([...sizes.values()].reduce((total, size) => total + size, 0) / 2 ** 20).toFixed(1));
}

async function measure({ name, words }, { time, flags, until }, seed) {
  const folder = join(out, `${name}-${seed}`);
  const jobs = values.jobs ? ['--jobs', values.jobs] : [];
  const command = ['audit', ...words, ...flags, ...jobs, '--for', values.for ?? time, '--seed', seed, '--out', folder];
  const log = openSync(`${folder}.log`, 'w');
  const child = spawn(process.execPath, [ordeal, ...command], { stdio: ['ignore', log, log] });
  let memoryMiB = 0;
  const watch = setInterval(() => {
    memoryMiB = Math.max(memoryMiB, peakMemoryMiB(child.pid));
    const isOver = flags.length === 0 && /^crash states of /m.test(readFileSync(`${folder}.log`, 'utf8'));
    if (!child.killed && (isOver || (until && statesIn(folder).some(until)))) child.kill('SIGINT');
  }, 1000);
  const [status] = await once(child, 'exit');
  clearInterval(watch);

  const states = statesIn(folder);
  const failed = states.filter(isFailure);
  const minutes = (states.at(-1)?.spentMs - states[0]?.spentMs) / 60_000;
  const secondsTo = state => Math.round(state?.spentMs / 1000);
  return {
    name,
    seed,
    status,
    states: states.length,
    passed: states.filter(({ verdict }) => verdict === 'pass').length,
    perMinute: Math.round((states.length - 1) / minutes),
    firstFailureSeconds: secondsTo(failed[0]),
    ...(until === is22340 && { secondsTo22340: secondsTo(states.find(is22340)) }),
    findings: [...new Set(failed.map(({ cause, crashState }) => `${cause}: ${crashState.explanation}`))],
    memoryMiB,
    diskMiB: sizeMiB(folder),
    recordingsMiB: sizeMiB(folder, path => path.endsWith('.calls')),
    load: Number(loadavg()[0].toFixed(1)),
  };
}

const group = groups[positionals[0]];
if (!group) throw new Error(`name one of ${Object.keys(groups).join(', ')}`);
console.log(`results: ${String(out)}`);
for (const store of group.stores.filter(({ name }) => values.only?.split(',').includes(name) ?? true))
  for (const seed of (values.seeds ?? '1').split(',')) console.log(JSON.stringify(await measure(store, group, seed)));
