/**
 * A crash keeps the identity under which the old version stored it: in a bug file, a history of nights and a run directory.
 *
 * Real runs are too slow for every log, so fingerprints select those that the versions read differently. Another fingerprint is no
 * difference in itself, because a version may still recognise the old one. Only the commands decide.
 */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { callCommand, observeIn, observeInBoth, readJson, writeFiles } from '../version.mjs';
import { crashesOf } from './logs.mjs';

const crashesToRun = 12;
const configuration = {
  bin: 'sh node.sh',
  nodes: 1,
  workload: 'echo',
  fault: 'none',
  'time-limit': '200ms',
  timeout: '20s',
  concurrency: 1,
  rate: 10,
  seed: 1,
};

export async function compareCrashes({ versions, folder, random }) {
  const crashes = await select(random.shuffle([...crashesOf(random)]), versions);
  const module = import.meta.url;
  const stored = await observeIn({ ...versions[0], name: 'stored' }, { module, folder, input: { crashes } });
  for (const { name } of versions)
    cpSync(join(folder, 'stored'), join(folder, name), { recursive: true, verbatimSymlinks: true });
  return await observeInBoth(versions, { module, folder, input: { crashes, stored } });
}

/** Prefers crashes whose fingerprints changed, and among those the ways of changing and the traits that are not covered yet. */
async function select(crashes, versions) {
  const readers = await Promise.all(versions.map(({ root }) => import(join(root, 'build/runtime/crashes/crash.js'))));
  const candidates = crashes.map(crash => {
    const [before, now] = readers.map(({ fingerprintOf }) => fingerprintOf(crash.first, ['n0']));
    const changed = Object.keys({ ...before, ...now }).filter(field => !isDeepStrictEqual(before[field], now[field]));
    return { ...crash, change: changed.map(field => [field, field in before, field in now]).join() };
  });
  const covered = [];
  const repeats = ({ change, traits }) =>
    [change, traits[0], ...traits].flatMap(trait => covered.filter(each => each === trait)).length;
  return Array.from({ length: crashesToRun }, () => {
    const changed = candidates.filter(({ change }) => change);
    const best = (changed.length > 0 ? changed : candidates).reduce((a, b) => (repeats(b) < repeats(a) ? b : a));
    candidates.splice(candidates.indexOf(best), 1);
    covered.push(best.change, ...best.traits);
    return best;
  });
}

export async function observe(version, { crashes, stored }) {
  const home = resolve();
  const results = {};
  for (const crash of crashes) {
    const name = crash.traits.join('/');
    writeFiles(join(home, name), {
      'ordeal.yaml': configuration,
      'node.sh': readFileSync(join(import.meta.dirname, 'node.sh'), 'utf8'),
    });
    process.chdir(join(home, name));
    const call = ({ code, lines }, command) => {
      writeFiles('.', { 'crash.code': code, 'crash.log': lines.map(line => `${line}\n`).join('') });
      return callCommand(version, command.split(' '));
    };
    if (!stored) results[name] = await store(crash, call);
    else for await (const [use, result] of reuse(crash, call, stored[name])) results[`${use}/${name}`] = result;
  }
  return results;
}

/** Returns the id of the bug in the history of nights. */
async function store({ first }, call) {
  const run = await call(first, 'run --nights nights.json --json');
  assert.equal(run.exit, 1, run.stderr);
  const {
    runs: [{ directory }],
    overview: {
      bugs: [{ id }],
    },
  } = JSON.parse(run.stdout);
  cpSync(directory, 'failed', { recursive: true });
  const accepted = await call(first, 'accept --runs 1 --jobs 1 --known-bugs bugs --name stored');
  assert.equal(accepted.exit, 0, accepted.stdout + accepted.stderr);
  return id;
}

async function* reuse({ first, again, other }, call, id) {
  const rowsOf = ({ exit, stdout }) => {
    const bugs = stdout ? JSON.parse(stdout).overview.bugs : [];
    const isStored = bug => bug.id === id || bug.name === 'stored';
    return { exit, stored: bugs.find(isStored)?.status ?? 'absent', others: bugs.filter(bug => !isStored(bug)).length };
  };
  yield ['known-bugs', rowsOf(await call(again, 'run --known-bugs bugs --out known --json'))];
  yield ['other-bug', rowsOf(await call(other, 'run --known-bugs bugs --out other --json'))];
  yield ['nights', rowsOf(await call(first, 'run --nights nights.json --json'))];
  const { exit, error } = await call(first, 'minimise failed --runs 1 --jobs 1');
  const { failure } = existsSync('failed/minimal-plan.json') ? readJson('failed/minimal-plan.json') : {};
  yield ['minimise', { exit, error, reproduces: failure !== undefined && failure.failed === failure.runs }];
}
