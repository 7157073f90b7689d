/**
 * `ordeal check` from start to exit, beside AWDIT (https://github.com/lassemoldrup/AWDIT) on the same Plume file.
 *
 *     npm run build && node bench/checker/awdit.mjs PATH_OF_AWDIT [ROUNDS]
 *
 * A wrong verdict of either checker ends the benchmark.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { median, once, table } from './measure.mjs';
import { plumeHistory } from './plume-history.mjs';
import { temporaryDirectory } from './temporary.mjs';

const [awdit, rounds = 3] = process.argv.slice(2);
assert(awdit, 'usage: node bench/checker/awdit.mjs PATH_OF_AWDIT [ROUNDS]');
const file = join(temporaryDirectory(), 'history.txt');
const ordeal = fileURLToPath(new URL('../../dist/ordeal.cjs', import.meta.url));
const limitSeconds = 120;
const cell = ({ seconds, megabytes }) => `${seconds.toFixed(2)} / ${Math.round(megabytes)}`;

console.log(`## Weak isolation levels

\`node bench/checker/awdit.mjs PATH_OF_AWDIT ${rounds}\` prints this section. ordeal and [AWDIT](https://github.com/lassemoldrup/AWDIT) check the same Plume file of 200,000 transactions in 25 sessions. Times are the median CPU time of whole processes; the last argument is the number of runs. Machine: ${availableParallelism()} cores of ${cpus()[0].model}, Node ${process.versions.node}, load average ${loadavg()[0].toFixed(1)} at the start.
`);
const rows = [false, true].flatMap(isGrouped =>
  [false, true].flatMap(isFractured => compare({ isGrouped, isFractured })),
);
console.log(table(['History', 'Level', 'ordeal (s / MB)', 'AWDIT (s / MB)', 'Ratio'], rows));

function compare({ isGrouped, isFractured }) {
  writeFileSync(file, plumeHistory({ count: 200_000, isGrouped, isFractured }));
  const name = `${isFractured ? 'Late violation' : 'Valid'}, ${isGrouped ? 'listed by session' : 'in commit order'}`;
  return ['read-atomic', 'causal'].map(level => {
    const pairs = Array.from({ length: Number(rounds) }, () => [
      once([process.execPath, ordeal, 'check', file, '--consistency', level], limitSeconds),
      once([awdit, 'check', '-i', level, file], limitSeconds),
    ]);
    const [ours, theirs] = [0, 1].map(side => median(pairs.map(pair => pair[side])));
    assert.equal(ours.status, isFractured ? 1 : 0, name);
    assert.match(theirs.stdout, isFractured ? /^Inconsistent/m : /^Consistent/m, name);
    return [name, `\`${level}\``, cell(ours), cell(theirs), (ours.seconds / theirs.seconds).toFixed(2)];
  });
}
