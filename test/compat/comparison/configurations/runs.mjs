/** Compares short runs of each HTTP client against a correct store and a broken one. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { differencesBetween } from '../differences.mjs';
import { observeInBoth, writeFiles } from '../version.mjs';
import { clients } from './clients.mjs';
import { startStore } from './store.mjs';

const common = {
  fault: 'none',
  rate: 200,
  concurrency: 2,
  timeout: '20s',
  'converge-within': '2s',
  'stable-for': '0s',
  seed: 1,
};

export async function compareRuns({ versions, folder }) {
  const run = (names, timeLimit) =>
    observeInBoth(versions, { module: import.meta.url, folder, input: { names, timeLimit } });
  const results = await run(
    Object.keys(clients).flatMap(name => [`${name}/correct`, `${name}/broken`]),
    '400ms',
  );
  // A busy host can leave a short run too few operations, so longer runs decide.
  const doubtful = new Set(['json/correct', 'json/broken', ...differencesBetween(...results).map(({ name }) => name)]);
  const repeated = await run([...doubtful], '3s');
  assert.deepEqual([repeated[0]['json/correct'].exit, repeated[0]['json/broken'].exit], [0, 1]);
  return results.map((each, at) => ({ ...each, ...repeated[at] }));
}

export async function observe(version, { names, timeLimit }) {
  const results = {};
  for (const name of names) results[name] = await runCase(version, { name, timeLimit });
  writeFiles('.', { [`reasons-${timeLimit}.json`]: results });
  return Object.fromEntries(names.map(name => [name, { exit: results[name].exit, error: results[name].error }]));
}

async function runCase(version, { name, timeLimit }) {
  const { planRun, runAndJudge } = await import(join(version.root, 'build/index.js'));
  const { loadRunFile } = await import(join(version.root, 'build/config/run-file.js'));
  const [client, store] = name.split('/');
  const { functions, options, isShared } = clients[client];
  const server = await startStore({ isBroken: store === 'broken' });
  const { address: host, port } = server.address();
  try {
    const system = { endpoints: `${host}:${port}`, client: { functions } };
    writeFiles(name, { 'ordeal.yaml': { ...common, ...options, 'time-limit': timeLimit, system } });
    const planned = await planRun(loadRunFile(join(name, 'ordeal.yaml'), { environment: {} }).request);
    const own = !isShared && { system: await unsharedSystem(version, planned.plan, { host, port }) };
    return (await runAndJudge({ ...planned, ...own }, { out: name, keep: 'failures' })).verdict;
  } catch (error) {
    return { exit: error.exit ?? 70, error: error.code, reasons: [error.message] };
  } finally {
    server.close();
  }
}

/** A store at `endpoints` gets no scans or batches, and costs a process for its clean-up. This stands in for one that ordeal has started in Docker. */
async function unsharedSystem(version, plan, endpoint) {
  const { externalSystem } = await import(join(version.root, 'build/index.js'));
  const { httpClient } = await import(join(version.root, 'build/client/http.js'));
  return externalSystem({
    name: 'store',
    workloads: [plan.workload],
    open:
      ({ clock }) =>
      () =>
        httpClient(plan.system.described.client.http, { endpoint, clock }),
  });
}
