/**
 * Measures how long the verdict on all isolation levels takes, for histories that are in memory.
 *
 *     node bench/transactions/speed.mjs [transactions=100000] [--stale 0] [--rounds 3] [--registers]
 *
 * Times are processor times, and so hardly depend on what else runs on the machine. The first round includes compilation. `--stale`: so
 * many transactions read an older state.
 */
import { parseArgs } from 'node:util';
import { load } from '../load.mjs';
import { simulate } from './simulate.mjs';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    stale: { type: 'string', default: '0' },
    rounds: { type: 'string', default: '3' },
    registers: { type: 'boolean', default: false },
  },
});
const count = Number(positionals[0] ?? 100_000);
const { judgeLists } = await load('src/checker/transactions/lists/judge-lists.ts');
const { judgeRegisters } = await load('src/checker/transactions/registers/judge-registers.ts');
const means = { budget: { timeMs: 60_000, states: 5_000_000 }, clock: { now: () => performance.now() * 1e6 } };

for (let round = 1; round <= Number(options.rounds); round++) {
  const transactions = simulate({
    holding: options.registers ? 'registers' : 'lists',
    count,
    seed: round,
    stale: Number(options.stale),
  });
  const begin = process.cpuUsage();
  const { levels } = options.registers ? judgeRegisters(transactions, means) : judgeLists(transactions);
  const { user, system } = process.cpuUsage(begin);
  const failed = Object.entries(levels).filter(([, { validity }]) => validity !== 'holds');
  const { rss } = process.memoryUsage();
  console.log(
    `${count} transactions, ${transactions.kind.length} accesses, ${transactions.elements.length} elements read: ` +
      `${Math.round((user + system) / 1000)} ms, ${Math.round(rss / 1e6)} MB; ` +
      (failed.length === 0
        ? 'all levels hold'
        : `${failed.length} levels do not: ${failed[0][1].anomaly?.explanation ?? failed[0][1].detail}`),
  );
}
