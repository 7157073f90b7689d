/** Compares short runs of each HTTP client against a correct store and a broken one. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { differencesBetween } from '../differences.mjs';
import { observeInBoth, writeFiles } from '../version.mjs';
import { clients, clientWithText } from './clients.mjs';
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
  const texts = ['{no.placeholder}', ...newPlaceholders(versions)];
  const all = { ...clients, ...Object.fromEntries(texts.map(text => [`text-${text}`, clientWithText(text)])) };
  const run = (names, timeLimit) =>
    observeInBoth(versions, { module: import.meta.url, folder, input: { all, names, timeLimit } });
  const results = await run(
    Object.keys(all).flatMap(name => [`${name}/correct`, `${name}/broken`]),
    '400ms',
  );
  // A busy host can leave a short run too few operations, so longer runs decide.
  const doubtful = new Set(['json/correct', 'json/broken', ...differencesBetween(...results).map(({ name }) => name)]);
  // A scan meets keys beyond its range only after many writes.
  for (const name of Object.keys(all)) if (name.startsWith('scan-cursor')) doubtful.add(`${name}/correct`);
  const repeated = await run([...doubtful], '3s');
  assert.deepEqual([repeated[0]['json/correct'].exit, repeated[0]['json/broken'].exit], [0, 1]);
  return results.map((each, at) => ({ ...each, ...repeated[at] }));
}

/** For the old version, these were ordinary text. */
function newPlaceholders(versions) {
  const [before, now] = versions.map(({ root }) => readFileSync(join(root, 'docs/guides/http-clients.md'), 'utf8'));
  return [...new Set(now.match(/\{[a-z][\w.:-]*\}/g))].filter(text => !before.includes(text));
}

export async function observe(version, { all, names, timeLimit }) {
  const results = {};
  for (const name of names) results[name] = await runCase(version, { ...all[name.split('/')[0]], name, timeLimit });
  writeFiles('.', { [`reasons-${timeLimit}.json`]: results });
  return Object.fromEntries(names.map(name => [name, { exit: results[name].exit, error: results[name].error }]));
}

async function runCase(version, { functions, options, isShared, name, timeLimit }) {
  const { planRun, runAndJudge } = await import(join(version.root, 'build/index.js'));
  const { loadRunFile } = await import(join(version.root, 'build/config/run-file.js'));
  const server = await startStore({ isBroken: name.endsWith('/broken') });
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
