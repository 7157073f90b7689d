/**
 * Counts the verdicts of runs by workload, and by each fault kind that took effect in them.
 *
 *     node bench/false-alarms/count.mjs DIR...
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const verdicts = process.argv
  .slice(2)
  .flatMap(out => readdirSync(join(out, 'runs')).map(run => join(out, 'runs', run, 'verdict.json')))
  .filter(file => existsSync(file))
  .map(file => JSON.parse(readFileSync(file, 'utf8')))
  .filter(({ record }) => record.scope && record.end !== 'interrupted');
const counts = {};
for (const { verdict, record } of verdicts) {
  const { system, workload, faults } = record.scope;
  const kinds = faults
    .filter(({ effective }) => effective > 0)
    .flatMap(({ kind, alsoInjects = [] }) => [kind].concat(alsoInjects));
  for (const name of new Set([workload, ...kinds])) {
    const row = (counts[`${system}: ${name}`] ??= {});
    row[verdict] = (row[verdict] ?? 0) + 1;
  }
}
console.table(counts);
