/**
 * How soon audits find mechanical mutants of the toy stores, in simulated time.
 *
 *     npm run build && npm ci --prefix bench/mutants
 *     node bench/mutants/run.mjs RELEASE [NAME=CHECKOUT...] [--half tuning|held-out] [--sample 10] [--seeds 5]
 *         [--seconds 120] [--start-seconds 5] [--split 1] [--only NAME,...] [--keep-harmless] [--no-control] [--list] [--out .ordeal/mutants]
 *
 * RELEASE is a built checkout of the baseline. It supplies the stores that are mutated, and two contenders: its audit (`release`) and
 * its random episodes (`swarm`). The others are the audits of the named checkouts, by default `current=.`.
 *
 * Every result is appended to a file named after the code that produced it, so a stopped run resumes, and an unchanged contender
 * is not run again. Never tune on the held-out half. Once its mutants have been studied, choose another `--split`.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { loadCheckout } from './checkout.mjs';
import { compileMutant, digest, generateMutants, halfOf, stores } from './mutants.mjs';
import { failsOnlyUnderFaults } from './stress.mjs';
import { simulatedSystem } from './system.mjs';
import { mutantTable, summaryTable } from './tables.mjs';

/** Raise it after a change to this folder that can change a result. */
const simulationVersion = 1;

const text = value => ({ type: 'string', default: value });
const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    half: text('tuning'),
    sample: text('10'),
    seeds: text('5'),
    seconds: text('120'),
    'start-seconds': text('5'),
    split: text('1'),
    only: text(''),
    'keep-harmless': { type: 'boolean' },
    'no-control': { type: 'boolean' },
    list: { type: 'boolean' },
    out: text('.ordeal/mutants'),
  },
});
const [sample, seeds, budget, startSeconds] = ['sample', 'seeds', 'seconds', 'start-seconds'].map(name =>
  /^[1-9]\d*$/.test(flags[name]) ? Number(flags[name]) : usage(`--${name} must be a positive integer`),
);
if (!['tuning', 'held-out'].includes(flags.half)) usage('--half must be tuning or held-out');
const releasePath = checkoutAt(positionals[0] ?? usage('the first argument is the path of the baseline release'));
mkdirSync(flags.out, { recursive: true });

const release = await loadCheckout(releasePath);
const contenders = await loadContenders(positionals.length > 1 ? positionals.slice(1) : ['current=.']);
const screening = cache('screening');
const mutants = await screening('mutants', () => generateMutants(releasePath));

for (const store of flags['no-control'] ? [] : Object.keys(stores)) {
  const original = { id: store, store };
  if ((await isHarmful(original)) || !(await passesWithoutFaults(original)))
    throw new Error(`the unchanged ${store} store does not pass`);
  for (const contender of contenders) {
    const { finding, errors } = await trial(contender, original, 1);
    if (finding || errors.length > 0)
      throw new Error(`${contender.name} reports on the unchanged ${store} store: ${finding ?? errors[0]}`);
  }
}

const rows = [];
let screened = 0;
for (const mutant of halfOf(mutants, flags)) {
  if (rows.length === sample) break;
  screened++;
  if (!flags['keep-harmless'] && !(await isHarmful(mutant))) continue;
  if (!(await passesWithoutFaults(mutant))) continue;
  const results = contenders.map(() => []);
  // A miss uses up the budget, so only mutants that some contender finds get further seeds.
  for (let seed = 1; seed <= (results.flat().some(({ finding }) => finding) ? seeds : 1); seed++)
    for (const [at, contender] of contenders.entries()) results[at].push(await trial(contender, mutant, seed));
  rows.push({ mutant, results });
  console.error(`${rows.length} of ${sample} mutants`);
}
console.log(
  `${mutants.length} mutants. Of ${screened} from the ${String(flags.half)} half, ${rows.length} were kept.\n`,
);
const names = contenders.map(({ name }) => name);
if (flags.list) console.log(`${mutantTable(names, rows)}\n`);
console.log(summaryTable(names, rows, budget));

async function loadContenders(named) {
  const all = [
    { name: 'release', command: 'audit', checkout: release },
    { name: 'swarm', command: 'run', checkout: release },
  ];
  for (const word of named) {
    const [, name, path] = /^([^=]+)=(.+)$/.exec(word) ?? usage(`expected NAME=CHECKOUT, got ${word}`);
    all.push({ name, command: 'audit', checkout: await loadCheckout(checkoutAt(path)) });
  }
  const wanted = flags.only ? flags.only.split(',') : all.map(({ name }) => name);
  return wanted
    .map(name => all.find(each => each.name === name) ?? usage(`--only: no contender is called ${name}`))
    .map(each => ({ ...each, cached: cache(each.command, each.checkout.version, budget, startSeconds) }));
}

function isHarmful(mutant) {
  return screening(`${mutant.id}/stress`, async () =>
    failsOnlyUnderFaults({ store: mutant.store, code: await compileMutant(releasePath, mutant) }),
  );
}

function passesWithoutFaults(mutant) {
  return screening(mutant.id, async () => {
    const matrix = { workload: stores[mutant.store], nemesis: ['none'] };
    const stopsAt = ({ verdict }) => verdict !== 'pass';
    const { runs } = await simulate(release, mutant, {
      command: 'run',
      configuration: { matrix },
      flags: ['--time-limit', '10s', '--seed', '0'],
      stopsAt,
    });
    return !runs.some(stopsAt);
  });
}

function trial({ command, checkout, cached }, mutant, seed) {
  return cached(`${mutant.id}/${seed}`, async () => {
    const matrix = { workload: stores[mutant.store], nemesis: ['swarm', 'swarm-mixed'] };
    const stopsAt = ({ verdict }) => verdict === 'fail';
    const before = process.cpuUsage();
    const { runs, starts } = await simulate(checkout, mutant, {
      command,
      configuration: command === 'run' ? { matrix } : {},
      flags: ['--for', `${budget}s`, '--jobs', '1', '--seed', `${mutant.id}${seed}`],
      stopsAt,
    });
    const { user, system } = process.cpuUsage(before);
    const failed = runs.find(stopsAt);
    const faults = [...new Set(failed?.kinds)].join(' + ') || 'no faults';
    return {
      finding: failed ? `${failed.title} (${failed.workload}, ${faults})` : null,
      seconds: (failed ?? runs.at(-1)).seconds,
      starts,
      runs: runs.length,
      errors: runs
        .filter(({ verdict, end }) => verdict === 'error' && end !== 'interrupted')
        .map(({ reasons }) => reasons[0]),
      cpuSeconds: (user + system) / 1e6,
    };
  });
}

async function simulate(checkout, mutant, invocation) {
  let starts = 0;
  const code = await compileMutant(releasePath, mutant);
  const costs = { startMs: startSeconds * 1000, onStart: () => starts++ };
  const system = host => simulatedSystem({ ...host, ...costs, store: mutant.store, code });
  const configuration = { nodes: 3, ...invocation.configuration };
  const runs = await checkout.invoke({ ...invocation, configuration, system });
  return { runs, starts };
}

function cache(name, ...inputs) {
  const file = join(flags.out, `${name}-${digest(simulationVersion, release.version, ...inputs)}.jsonl`);
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  const known = new Map(lines.map(line => JSON.parse(line)));
  return async (key, compute) => {
    if (!known.has(key)) {
      known.set(key, await compute());
      appendFileSync(file, `${JSON.stringify([key, known.get(key)])}\n`);
    }
    return known.get(key);
  };
}

function checkoutAt(path) {
  return existsSync(join(path, 'src/cli/main.ts')) ? resolve(path) : usage(`${path} is not a checkout of ordeal`);
}

/** @returns {never} */
function usage(message) {
  console.error(message);
  process.exit(64);
}
