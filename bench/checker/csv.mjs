/**
 * The CPU time of `ordeal check` on a CSV file, beside the same history as JSON Lines. Needs a build, bash and GNU time.
 *
 *     node bench/checker/csv.mjs [--rounds 3]
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { large } from './cold-cases.mjs';
import { writeForeignHistory } from './histories.mjs';
import { alternating, count, machine, once, ordeal, table } from './measure.mjs';
import { modelOf } from './objects.mjs';
import { temporaryDirectory } from './temporary.mjs';

const { values: options } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } });
const directory = temporaryDirectory();

const rows = large.map(compare);
console.log(`${machine()}\n`);
console.log(table(['History', 'Operations', 'CSV (ms)', 'JSON Lines (ms)', 'Ratio'], rows));

function compare(spec) {
  const commands = ['csv', 'jsonl'].map(format => {
    const file = join(directory, `history.${format}`);
    const command = [...ordeal, 'check', file, '--model', modelOf[spec.kind]];
    // A short history of the same kind fills the code cache.
    writeForeignHistory({ ...spec, operations: 10_000 }, file, format);
    once(command);
    writeForeignHistory(spec, file, format);
    return command;
  });
  const [csv, lines] = alternating(commands, { rounds: Number(options.rounds), limit: 60 });
  for (const { status } of [csv, lines]) assert.equal(status, spec.validity === 'valid' ? 0 : 1, spec.name);
  const ratio = (csv.seconds / lines.seconds).toFixed(2);
  return [spec.name, count(spec.operations), count(1_000 * csv.seconds), count(1_000 * lines.seconds), ratio];
}
