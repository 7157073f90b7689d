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

const fewestCrashes = 10;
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

/** One crash for each reason to suspect it, and then others. Among equals, it prefers traits that are not covered yet. */
async function select(crashes, versions) {
  const readers = await Promise.all(versions.map(({ root }) => import(join(root, 'build/runtime/crashes/crash.js'))));
  const candidates = crashes.map(crash => ({ ...crash, suspicion: suspicionOf(crash, readers) }));
  const suspicions = [...new Set(candidates.map(({ suspicion }) => suspicion))];
  const covered = [];
  const repeats = ({ traits }) => covered.filter(trait => traits.includes(trait)).length;
  return Array.from({ length: Math.max(fewestCrashes, suspicions.length) }, (_, at) => {
    const suspects = candidates.filter(({ suspicion }) => at >= suspicions.length || suspicion === suspicions[at]);
    const best = suspects.reduce((a, b) => (repeats(b) < repeats(a) ? b : a));
    candidates.splice(candidates.indexOf(best), 1);
    covered.push(...best.traits);
    return best;
  });
}

/** The same for crashes whose fingerprints change in the same way. */
function suspicionOf({ first, traits: [runtime] }, readers) {
  const [before, now] = readers.map(({ fingerprintOf }) => fingerprintOf(first, ['n0']));
  const verbose = first.variable && readers[1].fingerprintOf({ ...first, lines: first.verboseLines }, ['n0']);
  if (verbose && !isDeepStrictEqual(verbose.frames, now.frames)) return first.variable;
  if (!isDeepStrictEqual(before.frames, now.frames) && before.frames && now.frames) return runtime;
  const changed = Object.keys({ ...before, ...now }).filter(field => !isDeepStrictEqual(before[field], now[field]));
  return changed.map(field => [field, field in before, field in now]).join();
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
    const call = ({ code, lines, variable = 'NONE', verboseLines = [] }, command) => {
      const [log, verboseLog] = [lines, verboseLines].map(all => all.map(line => `${line}\n`).join(''));
      writeFiles('crash', { code, log, variable, 'verbose-log': verboseLog });
      return callCommand(version, command.split(' '));
    };
    if (!stored) results[name] = await store(crash, call);
    else
      for (const [use, result] of Object.entries(await reuse(crash, call, stored[name])))
        results[`${use}/${name}`] = result;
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

async function reuse({ first, again, other }, call, id) {
  const rowsOf = ({ exit, stdout }) => {
    const bugs = stdout ? JSON.parse(stdout).overview.bugs : [];
    const isStored = bug => bug.id === id || bug.name === 'stored';
    return { exit, stored: bugs.find(isStored)?.status ?? 'absent', others: bugs.filter(bug => !isStored(bug)).length };
  };
  const known = rowsOf(await call(again, 'run --known-bugs bugs --out known --json'));
  const unknown = rowsOf(await call(other, 'run --known-bugs bugs --out other --json'));
  const nights = rowsOf(await call(first, 'run --nights nights.json --json'));
  const { exit, error } = await call(first, 'minimise failed --runs 1 --jobs 1');
  const { failure } = existsSync('failed/minimal-plan.json') ? readJson('failed/minimal-plan.json') : {};
  const minimise = { exit, error, reproduces: failure !== undefined && failure.failed === failure.runs };
  return { 'known-bugs': known, 'other-bug': unknown, nights, minimise };
}
