/**
 * Gives two versions the same generated inputs, and prints how their results differ:
 *
 *     node test/compat/comparison/compare.mjs OLD NEW [--only AREA]... [--seed SEED] [--corrections FILE] [--keep]
 *
 * OLD and NEW are commits or built checkouts. `--keep` leaves the inputs and results in the temporary folder. The exit code is 1
 * if a difference has no entry in the corrections, or an entry is wrong; see `corrections.mjs`.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { signaturesOf } from '../signatures.mjs';
import { comparePlans } from './configurations/plans.mjs';
import { compareRuns } from './configurations/runs.mjs';
import { applyCorrections } from './corrections.mjs';
import { compareCrashes } from './crashes/crashes.mjs';
import { differencesBetween } from './differences.mjs';
import { compareHistories } from './histories/histories.mjs';
import { compareTypes } from './programs/types.mjs';
import { compareValues } from './programs/values.mjs';
import { importFrom, openVersion } from './version.mjs';

/** Each returns the results of the old and the new version, by the name of the case. */
const areas = {
  histories: compareHistories,
  plans: comparePlans,
  runs: compareRuns,
  crashes: compareCrashes,
  types: compareTypes,
  values: compareValues,
};

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', multiple: true, default: Object.keys(areas) },
    seed: { type: 'string', default: '1' },
    corrections: { type: 'string' },
    keep: { type: 'boolean' },
  },
});
if (positionals.length !== 2 || !flags.only.every(area => area in areas)) {
  console.error(`usage: compare.mjs OLD NEW [--only ${Object.keys(areas).join('|')}]`);
  process.exit(64);
}

const scratch = mkdtempSync(join(tmpdir(), 'ordeal-comparison-'));
if (flags.keep) console.error(`inputs and results are in ${scratch}`);
else process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));

const versions = ['old', 'new'].map((name, at) => openVersion(positionals[at], { name, scratch }));
const { Random } = await importFrom(versions[0]);
const signatures = signaturesOf(versions[0].root);
const differences = (
  await Promise.all(flags.only.map(area => differencesIn(area).catch(error => failureOf(area, error))))
).flat();
const entries = (flags.corrections && parse(readFileSync(flags.corrections, 'utf8'))) ?? [];
const skipped = Object.keys(areas).filter(area => !flags.only.includes(area));
const problems = applyCorrections(differences, {
  entries: entries.filter(({ cases }) => !skipped.includes(cases.split('/')[0])),
  changelogs: versions.map(({ root }) => readFileSync(join(root, 'CHANGELOG.md'), 'utf8')),
});
for (const problem of problems) console.log(problem);
process.exitCode = problems.length > 0 ? 1 : 0;

async function differencesIn(area) {
  const folder = join(scratch, area);
  mkdirSync(folder);
  const random = Random.fromSeed(flags.seed).fork(area);
  const [before, now] = await areas[area]({ versions, folder, random, signatures });
  const found = differencesBetween(before, now);
  console.error(`${area}: ${found.length} of ${Object.keys(before).length} cases differ`);
  return found.map(({ name, change }) => ({ name: `${area}/${name}`, change }));
}

/** The other areas go on, and no entry can excuse this. */
function failureOf(area, error) {
  console.error(error);
  return { name: area, change: 'could not be compared' };
}
