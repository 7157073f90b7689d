/**
 * The CPU time of `ordeal check FILE` from start to exit, beside Porcupine on the same file. Needs a build, Go, bash and GNU time.
 *
 *     node bench/checker/porcupine.mjs [--rounds 3] [--small]
 *
 * It takes the histories of 100,000 operations or more, or with `--small` the others. A wrong verdict ends the benchmark.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { compared, large } from './cold-cases.mjs';
import { writeForeignHistory } from './histories.mjs';
import { alternating, count, machine, once, ordeal, table } from './measure.mjs';
import { modelOf } from './objects.mjs';
import { buildPorcupine } from './rival.mjs';
import { temporaryDirectory } from './temporary.mjs';

const { values: options } = parseArgs({
  options: { rounds: { type: 'string', default: '3' }, small: { type: 'boolean', default: false } },
});
const directory = temporaryDirectory();
const file = join(directory, 'history.jsonl');
const porcupine = buildPorcupine(directory);
const limit = options.small ? 5 : 60;
const cost = ({ seconds, megabytes }) => `${count(1_000 * seconds)} / ${count(megabytes)}`;

const rows = (options.small ? compared.filter(spec => !large.includes(spec)) : large).map(compare);
console.log(`${machine()}\n`);
console.log(table(['History', 'Operations', 'Clients', 'ordeal (ms / MB)', 'Porcupine (ms / MB)', 'Ratio'], rows));

function compare(spec) {
  const model = modelOf[spec.kind];
  const commands = [
    [...ordeal, 'check', file, '--model', model],
    [porcupine, '-verdict', '-timeout', '10m', '-model', model, file],
  ];
  // A short history of the same kind fills ordeal's code cache.
  writeForeignHistory({ ...spec, operations: Math.min(spec.operations, 10_000) }, file);
  once(commands[0]);
  writeForeignHistory(spec, file);
  const [ours, theirs] = alternating(commands, { rounds: Number(options.rounds), limit });
  const isValid = spec.validity === 'valid';
  assert.equal(ours.status, isValid ? 0 : 1, spec.name);
  const cells = [spec.name, count(spec.operations), spec.clients, cost(ours)];
  if (theirs.isKilled) return [...cells, `Over ${limit} s`, ''];
  assert.equal(theirs.stdout.trim(), isValid ? 'valid' : 'invalid', spec.name);
  return [...cells, cost(theirs), (ours.seconds / theirs.seconds).toFixed(2)];
}
