/**
 * Audits stores with `--fault crash-state`, and prints for each the states tried, their rate, and when the first one failed.
 *
 *     node bench/crash-states/measure.mjs GROUP [--for 1m] [--jobs 2] [--seeds 5] [--only NAME] [--out FOLDER]
 *
 * mistakes   the six mistakes of test/docker/crash-store, and its correct variant
 * coverage   variants of that store that only get a warning, or cannot be recorded
 * healthy    SQLite, PostgreSQL and Redis, 500 states each
 * etcd       3.5.34, 3.5.35 and the default version. Its rows also give the rate on three nodes
 * audit      audits of etcd 3.5.34 and 3.5.35 under crashes and partitions, with crash states in their last quarter
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const text = { type: 'string' };
const options = { for: text, jobs: text, seeds: text, only: text, out: text };
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const ordeal = fileURLToPath(new URL('../../dist/ordeal.cjs', import.meta.url));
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
const groups = {
  mistakes: { time: '1m', flags: onlyStates, stores: [...mistakes, 'correct'].map(variant) },
  coverage: { time: '1m', flags: onlyStates, stores: ['unsynced-name', 'outside', 'mapped'].map(variant) },
  healthy: {
    time: '1h',
    flags: [...onlyStates, '--episodes', '500'],
    stores: [variant('sqlite-wal-full'), builtIn('postgres'), builtIn('redis')],
  },
  etcd: { time: '3m', flags: onlyStates, stores: [etcd('3.5.34'), etcd('3.5.35'), builtIn('etcd')] },
  audit: {
    time: '10m',
    flags: ['--fault', 'crash', '--fault', 'partition', ...onlyStates],
    stores: [etcd('3.5.34'), etcd('3.5.35')],
  },
};

function builtIn(name) {
  return { name, words: [name] };
}

function etcd(version) {
  return { name: `etcd-${version}`, words: ['etcd', '--set', `version=${version}`] };
}

function variant(name) {
  const file = join(out, `${name}.yaml`);
  const original = readFileSync(join(fixture, 'ordeal.yaml'), 'utf8');
  writeFileSync(
    file,
    original.replace('build: .', `build: ${fixture}`).replace('VARIANT: correct', `VARIANT: ${name}`),
  );
  return { name, words: [file] };
}

function statesIn(folder) {
  const runs = join(folder, 'runs');
  return (existsSync(runs) ? readdirSync(runs) : [])
    .map(run => join(runs, run, 'verdict.json'))
    .filter(file => existsSync(file))
    .map(file => ({ ...JSON.parse(readFileSync(file, 'utf8')), endedAt: statSync(file).mtimeMs }))
    .filter(({ facts }) => facts?.crashState)
    .toSorted((one, other) => one.endedAt - other.endedAt);
}

function measure({ name, words }, { time, flags }, seed) {
  const folder = join(out, `${name}-${seed}`);
  const jobs = values.jobs ? ['--jobs', values.jobs] : [];
  const command = ['audit', ...words, ...flags, ...jobs, '--for', values.for ?? time, '--seed', `${seed}`];
  const startedAt = Date.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, [ordeal, ...command, '--out', folder], {
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  writeFileSync(`${folder}.log`, stderr + stdout);
  const states = statesIn(folder);
  const failed = states.filter(({ verdict }) => verdict === 'fail');
  const minutes = (states.at(-1)?.endedAt - states[0]?.endedAt) / 60_000;
  return {
    name,
    seed,
    status,
    states: states.length,
    passed: states.filter(({ verdict }) => verdict === 'pass').length,
    perMinute: Math.round((states.length - 1) / minutes),
    firstFailureSeconds: Math.round((failed[0]?.endedAt - startedAt) / 1000),
    findings: [...new Set(failed.map(({ cause, facts }) => `${cause} (${facts.crashState.model})`))],
    load: Number(loadavg()[0].toFixed(1)),
  };
}

const group = groups[positionals[0]];
if (!group) throw new Error(`name one of ${Object.keys(groups).join(', ')}`);
console.log(`results: ${String(out)}`);
for (const store of group.stores.filter(({ name }) => name === (values.only ?? name)))
  for (let seed = 1; seed <= Number(values.seeds ?? 1); seed++)
    console.log(JSON.stringify(measure(store, group, seed)));
