/**
 * As `rare-bugs.mjs`, but with real processes: how many episodes of `ordeal run toy --bug NAME` it takes, without and with `--learn`.
 *
 *     npm run build && node bench/learning/real-processes.mjs [times=3] [jobs=4] [most episodes=400] [bugs...]
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const [times = '3', jobs = '4', most = '400', ...names] = process.argv.slice(2);
const ordeal = fileURLToPath(new URL('../../dist/ordeal.js', import.meta.url));

async function episodesUntilFound(bug, { seed, flags }) {
  const out = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const words = `run toy --bug ${bug} --nodes 3 --episodes ${most} --jobs ${jobs} --seed ${seed} --quiet`.split(' ');
  const child = spawn(process.execPath, [ordeal, ...words, ...flags, '--out', out], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let [hasFailed, found] = [false, null];
  createInterface(child.stdout).on('line', line => {
    hasFailed ||= line.startsWith('FAIL');
    if (!hasFailed || found !== null) return;
    found = /seed \d+-(\d+)/.exec(line)?.[1] ?? null;
    if (found !== null) child.kill('SIGINT');
  });
  await once(child, 'close');
  rmSync(out, { recursive: true });
  console.error(`${bug} ${flags.join(' ')}, seed ${seed}: ${found}`);
  return found ?? `not in ${most}`;
}

console.log('| bug | blind | learning |\n| --- | --- | --- |');
for (const bug of names.length > 0 ? names : ['cut-log', 'third-writer']) {
  const cells = [];
  for (const flags of [[], ['--learn']]) {
    const counts = [];
    for (let seed = 1; seed <= Number(times); seed++) counts.push(await episodesUntilFound(bug, { seed, flags }));
    cells.push(counts.join(', '));
  }
  console.log(`| ${bug} | ${cells.join(' | ')} |`);
}
