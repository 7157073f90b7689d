/**
 * Applies each change of `sabotages.yaml` to a copy of the last commit, and runs the tests of the landing tier until one fails.
 * A failure counts only if the same test passes without the sabotage. Needs what `.ci/run` needs.
 *
 *     node bench/sabotage/run.mjs [NAME...]
 *
 * `first` in the list names the tests to begin with. It saves time, and adds none to the tier.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { landing } from '../../.ci/tiers.mjs';

const root = join(import.meta.dirname, '../..');
const names = process.argv.slice(2);
const all = parse(readFileSync(join(import.meta.dirname, 'sabotages.yaml'), 'utf8'));
for (const name of names)
  assert.ok(
    all.some(each => each.name === name),
    `unknown sabotage ${name}`,
  );
const sabotages = all.filter(({ name }) => names.length === 0 || names.includes(name));
const copy = mkdtempSync(join(tmpdir(), 'ordeal-sabotage-'));
const inCopy = execa({ cwd: copy, preferLocal: true });

try {
  await inCopy`git clone --quiet ${root} .`;
  await inCopy`cp -a ${join(root, 'node_modules')} .`;
  const failures = [];
  for (const sabotage of sabotages) {
    const failure = await failureWith(sabotage);
    console.log(`${sabotage.name}: ${failure ? `${failure.file}: ${failure.title}` : 'MISSED'}`);
    if (failure) failures.push(failure);
  }
  await inCopy`npm run build`;
  let caught = 0;
  for (const { file, title } of failures) {
    const isBroken = await firstFailure([file, '--testNamePattern', title.replaceAll(/[^\w ]/g, '.')]);
    if (isBroken) console.log(`${file} also fails without a sabotage`);
    else caught++;
  }
  console.log(`${caught} of ${sabotages.length} caught`);
  process.exitCode = caught === sabotages.length ? 0 : 1;
} finally {
  rmSync(copy, { recursive: true, force: true });
}

async function failureWith({ name, file, from, to, first = [] }) {
  const path = join(copy, file);
  const original = readFileSync(path, 'utf8');
  assert.ok(original.includes(from), `${name} no longer applies to ${file}`);
  writeFileSync(
    path,
    original.replace(from, () => to),
  );
  try {
    await inCopy`npm run build`;
    const left = new Set(landing);
    for (const prefix of [...first, 'test/']) {
      const tests = [...left].filter(test => test.startsWith(prefix));
      for (const test of tests) left.delete(test);
      const failure = tests.length > 0 && (await firstFailure(tests));
      if (failure) return failure;
    }
    return null;
  } finally {
    writeFileSync(path, original);
  }
}

async function firstFailure(filters) {
  const report = join(copy, 'report.json');
  rmSync(report, { force: true });
  await inCopy({ reject: false })`vitest run ${filters} --bail=1 --reporter=json --outputFile=${report}`;
  for (const { name, assertionResults } of JSON.parse(readFileSync(report, 'utf8')).testResults) {
    const failed = assertionResults.find(({ status }) => status === 'failed');
    if (failed) return { file: relative(copy, name), title: failed.title };
  }
  return null;
}
