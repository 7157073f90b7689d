/**
 * Measures how reliably the harness finds the bugs of the toy store and calls them by their name, and passes the correct
 * store: runs each with several seeds and prints a table.
 *
 *     npm run build && node bench/bugs.mjs [seeds=10] [time limit=15s] [parallel=1] [names...]
 *
 * A name is a bug, or a workload of the correct toy store.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { toyBugs } from '../build/system/toy/bugs.js';

const [seeds = '10', timeLimit = '15s', parallel = '1', ...names] = process.argv.slice(2);
const ordeal = fileURLToPath(new URL('../dist/ordeal.js', import.meta.url));
const correct = ['lin-kv', 'g-set', 'broadcast', 'pn-counter', 'g-counter', 'lww-map'];
const subjects = [
  ...correct.map(workload => ({
    name: workload,
    wanted: 'pass',
    flags: ['toy', '--workload', workload, '--nemesis', 'swarm'],
  })),
  ...toyBugs
    .filter(({ needs }) => !needs)
    .map(({ name, violation }) => ({ name, wanted: violation, flags: ['toy', '--bug', name] })),
].filter(({ name }) => names.length === 0 || names.includes(name));

console.log('| subject | expected | as expected | with the fault | otherwise |');
console.log('| --- | --- | --- | --- | --- |');
for (const { name, wanted, flags } of subjects) {
  const results = [];
  const queue = Array.from({ length: Number(seeds) }, (_, index) => index + 1);
  await Promise.all(
    Array.from({ length: Number(parallel) }, async () => {
      for (let seed = queue.shift(); seed !== undefined; seed = queue.shift()) results.push(await trial(flags, seed));
    }),
  );
  const good = results.filter(({ got }) => got === wanted);
  const explained = results.filter(({ faultIsNamed }) => faultIsNamed);
  const others = results.filter(({ got }) => got !== wanted).map(({ seed, got }) => `seed ${seed}: ${got}`);
  const share = list => `${list.length} of ${results.length}`;
  console.log(
    `| ${name} | ${wanted} | ${share(good)} | ${wanted === 'pass' ? '' : share(explained)} | ${others.join('; ')} |`,
  );
}

function trial(flags, seed) {
  const out = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  return new Promise(resolve => {
    const command = [ordeal, 'run', ...flags, '--seed', String(seed), '--time-limit', timeLimit, '--out', out];
    execFile(process.execPath, command, { maxBuffer: 1 << 28 }, error => {
      const outcome = outcomeOf(out) ?? { got: `exit ${error?.code ?? 0}`, faultIsNamed: false };
      rmSync(out, { recursive: true, force: true });
      resolve({ seed, ...outcome });
    });
  });
}

/** The gravest finding, or the verdict when nothing was found; and whether the sentences name a fault. */
function outcomeOf(out) {
  try {
    const { verdict, diagnosis } = JSON.parse(readFileSync(join(out, 'latest', 'verdict.json'), 'utf8'));
    const [finding] = diagnosis.findings;
    return {
      got: finding?.violation ?? verdict,
      faultIsNamed: finding?.cases[0].sentences.some(sentence => /fault #\d+/.test(sentence)) ?? false,
    };
  } catch {
    return null;
  }
}
