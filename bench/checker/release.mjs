/**
 * The CPU time of `ordeal check FILE` on large files, beside another built checkout. Needs bash and GNU time.
 *
 *     node bench/checker/release.mjs CHECKOUT [--rounds 5] [--only TEXT]
 *
 * The two run in pairs and take turns to go first, and each ratio is that of one pair. Different verdicts end the benchmark.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { large } from './cold-cases.mjs';
import { writeForeignHistory } from './histories.mjs';
import { count, machine, median, once, ordeal, table } from './measure.mjs';
import { temporaryDirectory } from './temporary.mjs';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '5' }, only: { type: 'string', default: '' } },
});
assert.equal(positionals.length, 1, 'name a built checkout');
const programs = [ordeal, [process.execPath, join(positionals[0], 'dist/ordeal.cjs')]];
const file = join(temporaryDirectory(), 'history.jsonl');

// Without flags, the time includes recognising the history.
const eventual = {
  ...large[0],
  name: 'Register, 50 keys, eventual',
  kind: 'unique',
  flags: ['--consistency', 'eventual'],
};
const rows = [...large, eventual].filter(({ name }) => name.includes(options.only)).map(compare);
console.log(`${machine()}\n`);
console.log(table(['History', 'Operations', 'This (ms)', 'Other (ms)', 'Median ratio', 'Range'], rows));

function compare(spec) {
  const check = program => once([...program, 'check', file, ...(spec.flags ?? [])], 120);
  const pair = (_, round = 0) => (round % 2 ? programs.toReversed().map(check).toReversed() : programs.map(check));
  // A short history of the same kind fills the code caches.
  writeForeignHistory({ ...spec, operations: 10_000 }, file);
  pair();
  writeForeignHistory(spec, file);
  const pairs = Array.from({ length: Number(options.rounds) }, pair);
  for (const [ours, theirs] of pairs) assert.equal(ours.status, theirs.status, `${spec.name}: ${ours.stdout}`);
  assert(pairs[0][0].status < 64, pairs[0][0].stderr);
  const times = programs.map((_, at) => count(1_000 * median(pairs.map(runs => runs[at])).seconds));
  const ratios = pairs.map(([ours, theirs]) => ours.seconds / theirs.seconds).toSorted((one, other) => one - other);
  const [least, middle, most] = [0, ratios.length >> 1, -1].map(at => ratios.at(at).toFixed(2));
  return [spec.name, count(spec.operations), ...times, middle, `${least} to ${most}`];
}
