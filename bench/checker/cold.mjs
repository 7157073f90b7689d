/**
 * What a user waits for: `ordeal check FILE` from start to exit, beside Porcupine on the same file. Prints the section
 * "From file to verdict" of `docs/evidence/benchmarks.md`. Needs Go, bash and GNU time.
 *
 *     npm run build && node bench/checker/cold.mjs [start] [compared] [hard] [growth] [stream]
 *
 * A wrong verdict ends the benchmark.
 */
import assert from 'node:assert/strict';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compared, growing, hard, registers } from './cold-cases.mjs';
import { writeForeignHistory } from './histories.mjs';
import { limitSeconds, measured, median, once, table } from './measure.mjs';
import { modelOf } from './objects.mjs';
import { buildPorcupine } from './rival.mjs';
import { temporaryDirectory } from './temporary.mjs';

const directory = temporaryDirectory();
const file = join(directory, 'history.jsonl');
const ordeal = fileURLToPath(new URL('../../dist/ordeal.cjs', import.meta.url));
const count = number => Math.round(number).toLocaleString('en');
const ms = ({ seconds }) => count(1_000 * seconds);
const sizeOf = ({ name, operations, clients }) => [name, count(operations), clients];

const sections = { start, compared: comparison, hard: hardHistories, growth, stream };
const chosen = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(sections);
for (const name of chosen) assert(name in sections, `the sections are ${Object.keys(sections).join(', ')}`);
console.log(`## From file to verdict

\`node bench/checker/cold.mjs\` prints this section. Times are CPU time of whole processes, with \`NODE_EXTRA_CA_CERTS\` unset; short runs are medians of five. Machine: ${availableParallelism()} cores of ${cpus()[0].model}, Node ${process.versions.node}, load average ${loadavg()[0].toFixed(1)} at the start.`);
for (const name of chosen) console.log(`\n${sections[name]()}`);

function start() {
  const command = checkOf(compared[0]);
  const commands = [[process.execPath, '-e', '0'], command, ['env', 'NODE_DISABLE_COMPILE_CACHE=1', ...command]];
  const rounds = Array.from({ length: 15 }, () => commands.map(each => once(each)));
  const [node, cached, uncached] = commands.map((each, at) => median(rounds.map(round => round[at])));
  assert.equal(cached.status, 0);
  const ratio = ({ seconds }) => (seconds / node.seconds).toFixed(1);
  return `Checking 200 operations takes ${ms(cached)} ms, **${ratio(cached)} times \`node -e 0\`** (${ratio(uncached)} times without the code cache).`;
}

function comparison() {
  const porcupine = buildPorcupine(directory);
  const ratios = [];
  let belowStart = 0;
  const empty = measured([process.execPath, '-e', '0']);
  const rows = compared.map(spec => {
    const ours = measured(checkOf(spec));
    const limit = Math.max(limitSeconds, Math.ceil(5 * ours.seconds));
    const theirs = measured([porcupine, '-once', '-timeout', '10m', '-model', modelOf[spec.kind], file], limit);
    const isValid = spec.validity === 'valid';
    assert.equal(ours.status, isValid ? 0 : 1, spec.name);
    const cells = [...sizeOf(spec), `${ms(ours)} / ${count(ours.megabytes)}`];
    if (theirs.isKilled) return [...cells, `Over ${limit} s`, ''];
    assert.match(theirs.stdout, isValid ? /"valid"/ : /"invalid"/, spec.name);
    if (theirs.seconds < empty.seconds) belowStart++;
    ratios.push(ours.seconds / theirs.seconds);
    return [...cells, `${ms(theirs)} / ${count(theirs.megabytes)}`, ratios.at(-1).toFixed(2)];
  });
  const mean = Math.exp(ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length);
  return `${table(['History', 'Operations', 'Clients', 'ordeal (ms / MB)', 'Porcupine (ms / MB)', 'Ratio'], rows)}

On the ${ratios.length} that both finish, the geometric mean is **${mean.toFixed(2)} times Porcupine**, which is faster on small, easy histories: it finishes ${belowStart} of them before an empty Node process has started (${ms(empty)} ms). Its times include parsing with Go's \`encoding/json\`; ordeal's include explaining failures.`;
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
  return [process.execPath, ordeal, 'check', file, '--model', modelOf[spec.kind], ...(spec.flags ?? [])];
}
