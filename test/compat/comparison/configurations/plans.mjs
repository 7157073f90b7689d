/** Compares which configurations `run --dry-run` accepts, and the plans that `planRun` makes. Nothing is started. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { outcomeOf } from '../programs/snapshot.mjs';
import { callCommand, importFrom, observeInBoth, readJson, writeFiles } from '../version.mjs';
import { clients } from './clients.mjs';
import { samplesOf } from './schema-samples.mjs';

const samplesPerKey = 8;

export async function comparePlans({ versions, folder, random }) {
  const input = {
    configurations: [...configurationsOf(versions[0], random)],
    requests: [...requestsOf(versions[0], random.fork('requests'))],
  };
  const results = await observeInBoth(versions, { module: import.meta.url, folder, input });
  const all = Object.values(results[0]);
  assert(
    all.filter(({ exit }) => exit === 0).length > all.length / 3,
    'the old version must accept a third of the plans',
  );
  return results;
}

function* configurationsOf({ root }, random) {
  const { properties, definitions } = readJson(root, 'docs/ordeal.schema.json');
  const samples = (key, schema) => random.fork(key).shuffle(samplesOf(schema, definitions)).slice(0, samplesPerKey);
  // These could name a store that is running.
  const { system: _system, attach: _attach, cases: _cases, matrix: _matrix, profiles: _profiles, ...keys } = properties;
  for (const [key, schema] of Object.entries(keys))
    for (const value of samples(key, schema)) yield [`key/${key}=${JSON.stringify(value)}`, { [key]: value }];
  const system = { image: 'store:1', client: 'redis' };
  for (const [key, schema] of Object.entries(definitions['image-system'].properties))
    for (const value of samples(key, schema))
      yield [`system/${key}=${JSON.stringify(value)}`, { system: { ...system, [key]: value } }];
  for (const [name, { functions, options }] of Object.entries(clients))
    yield [`client/${name}`, { ...options, system: { ...system, client: { port: 8080, functions } } }];
}

function* requestsOf({ root }, random) {
  const names = (page, pattern) =>
    Array.from(readFileSync(join(root, `docs/reference/${page}.md`), 'utf8').matchAll(pattern), ([, name]) => name);
  const [heading, row] = [/^## ([a-z][\w-]*)$/gm, /^\| `([\w-]+)`/gm];
  const workloads = names('workloads', row);
  for (const system of names('systems', heading)) {
    yield { system };
    for (const workload of random.shuffle(workloads).slice(0, 3)) yield { system, workload };
  }
  for (const workload of workloads) yield { system: 'toy', workload };
  for (const fault of new Set(['nemeses', 'faults'].flatMap(page => [...names(page, heading), ...names(page, row)])))
    yield { system: random.pick(['toy', 'etcd']), nemesis: [fault], nodes: random.pick([3, 5]) };
  for (const shape of ['old-keys', 'hot-key', 'overwrite', 'grow']) yield { system: 'redis', shape };
}

export async function observe(version, { configurations, requests }) {
  const results = {};
  for (const [name, configuration] of configurations) {
    writeFiles('.', { 'ordeal.yaml': { seed: 1, ...configuration } });
    const { exit, error } = await callCommand(version, ['run', '--dry-run']);
    results[name] = { exit, error };
  }
  const { planRun } = await importFrom(version);
  for (const request of requests)
    results[`request/${Object.values(request).join('/')}`] = await outcomeOf(
      async () => (await planRun({ ...request, seed: '1' })).plan,
    );
  return results;
}
