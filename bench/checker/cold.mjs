/**
 * `ordeal check FILE` from start to exit: its startup, hard histories, growth with ten times the operations, and memory when
 * reading a pipe. Needs bash and GNU time.
 *
 *     npm run build && node bench/checker/cold.mjs [start] [hard] [growth] [stream]
 *
 * A wrong verdict ends the benchmark.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { compared, growing, hard, registers } from './cold-cases.mjs';
import { writeForeignHistory } from './histories.mjs';
import { alternating, count, machine, measured, once, ordeal, table } from './measure.mjs';
import { modelOf } from './objects.mjs';
import { temporaryDirectory } from './temporary.mjs';

const directory = temporaryDirectory();
const file = join(directory, 'history.jsonl');
const ms = ({ seconds }) => count(1_000 * seconds);
const sizeOf = ({ name, operations, clients }) => [name, count(operations), clients];

const sections = { start, hard: hardHistories, growth, stream };
const chosen = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(sections);
for (const name of chosen) assert(name in sections, `the sections are ${Object.keys(sections).join(', ')}`);
console.log(machine());
for (const name of chosen) console.log(`\n${sections[name]()}`);

function start() {
  const command = checkOf(compared[0]);
  const commands = [[process.execPath, '-e', '0'], command, ['env', 'NODE_DISABLE_COMPILE_CACHE=1', ...command]];
  const [node, cached, uncached] = alternating(commands, { rounds: 15 });
  assert.equal(cached.status, 0);
  const ratio = ({ seconds }) => (seconds / node.seconds).toFixed(1);
  return `Checking 200 operations takes ${ms(cached)} ms, **${ratio(cached)} times \`node -e 0\`** (${ratio(uncached)} times without the code cache).`;
}

function hardHistories() {
  const decided = registers.filter(spec => {
    const { status, seconds } = once(checkOf(spec), 3);
    assert(status !== 1 || spec.faulty > 0, 'a correct register was rejected');
    return status <= 1 && seconds <= 2;
  });
  const rows = hard.map(spec => {
    const result = measured(checkOf(spec));
    assert.notEqual(result.status, 1, spec.name);
    return [...sizeOf(spec), result.status === 0 ? ms(result) : 'Undecided'];
  });
  return `**${decided.length} of ${registers.length}** CAS histories (five values, 1,000–10,000 operations, 10–20 clients, 10% timeouts, 0–50% stale reads in the second half) are decided within 2 s.

${table(['Hard history', 'Operations', 'Clients', 'ms'], rows)}`;
}

function growth() {
  const rows = growing.map(spec => {
    const [small, large] = [1, 10].map(factor =>
      measured(checkOf({ ...spec, operations: factor * spec.operations }), 30),
    );
    for (const { status } of [small, large])
      assert.equal(status, spec.faulty > 0 || spec.validity !== 'valid' ? 1 : 0, spec.name);
    const factor = name => `×${(large[name] / small[name]).toFixed(1)}`;
    return [spec.name, count(spec.operations), factor('seconds'), factor('megabytes')];
  });
  return table(['Ten times the operations', 'From', 'Time', 'Memory'], rows);
}

function stream() {
  const [small, large] = [600_000, 2_400_000].map(operations => {
    const command = checkOf({ ...compared[0], operations }).map(word => (word === file ? '-' : word));
    const { status, megabytes } = once(['sh', '-c', 'cat "$0" | "$@" --bail', file, ...command], 300);
    assert.equal(status, 0);
    return `${count(megabytes)} MB for ${count(operations)}`;
  });
  return `A CAS history piped to \`check - --model cas-register --bail\` needs ${small} operations and ${large}.`;
}

/** Writes the history, and returns the command that checks it. */
function checkOf(spec) {
  writeForeignHistory(spec, file);
  return [...ordeal, 'check', file, '--model', modelOf[spec.kind], ...(spec.flags ?? [])];
}
