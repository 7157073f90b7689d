/**
 * The cost of the seccomp wrapper while no fault is armed: write throughput of a wrapped node divided by that of a plain one.
 *
 *   npm run build && node bench/wrapper.mjs [--coverage | --clock | --drift] [seconds] [rounds] [systems...]
 *
 * With --coverage, both nodes are wrapped, and the second one also has a breakpoint on each function. With --clock or
 * --drift, both are wrapped too, and the second one is also prepared for that fault.
 *
 * Short rounds alternate between the two nodes, so that both see the same load. Writes per CPU second of the container,
 * wrapper included, give the ratio for a store that is limited only by its own CPU time.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { Random } from '../build/base/random.js';
import { systemClock } from '../build/base/time.js';
import { systemFor } from '../build/config/systems.js';

const modes = {
  '--coverage': { base: ['points'], added: ['functions'], columns: ['Wrapped', 'Traced'] },
  '--clock': { base: ['points'], added: ['clock'], columns: ['Wrapped', 'With clocks'] },
  '--drift': { base: ['points'], added: ['clock', 'drift'], columns: ['Wrapped', 'With drift'] },
};
const mode = process.argv.find(word => word in modes);
const words = process.argv.slice(2).filter(word => word !== mode);
const [seconds = 0.5, rounds = 20] = words.slice(0, 2).map(Number);
const systems = words.length > 2 ? words.slice(2) : ['etcd', ...(mode ? [] : ['zookeeper']), 'postgres', 'redis'];
const { base, added, columns } = modes[mode] ?? { base: [], added: ['points'], columns: ['Plain', 'Wrapped'] };
const [without, withIt] = columns;
const signal = new AbortController().signal;
const clientCount = 10;

console.log(
  `| Store | ${without} writes/s | ${withIt} writes/s | Ratio | Ratio per CPU second |\n|---|---|---|---|---|`,
);
for (const name of systems) {
  const sides = [await start(name, base), await start(name, [...base, ...added])];
  for (const side of sides) await write(side, 4 * seconds);
  const totals = await Promise.all(sides.map(async side => ({ writes: 0, seconds: 0, cpu: -(await cpuOf(side)) })));
  for (let round = 0; round < rounds; round++) {
    for (const at of round % 2 ? [0, 1] : [1, 0]) {
      for (const [key, value] of Object.entries(await write(sides[at], seconds))) totals[at][key] += value;
    }
  }
  await Promise.all(sides.map(async (side, at) => (totals[at].cpu += await cpuOf(side))));
  const [rates, perCpu] = ['seconds', 'cpu'].map(unit => totals.map(total => total.writes / total[unit]));
  const ratios = [rates, perCpu].map(([plain, wrapped]) => (wrapped / plain).toFixed(2));
  console.log(`| ${[name, ...rates.map(Math.round), ...ratios].join(' | ')} |`);
  for (const { open, clients, directory } of sides) {
    for (const each of [...clients, open]) await each[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true });
  }
}

async function start(name, needs) {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-wrapper-'));
  const open = await systemFor({ name, bugs: [] }).open({
    nodes: ['n1'],
    workload: 'lin-kv',
    needs: new Set(needs),
    random: Random.fromSeed(name),
    clock: systemClock(),
    directory,
    signal,
  });
  const clients = await Promise.all(Array.from({ length: clientCount }, (_, at) => open.connect('n1', at)));
  return { open, clients, directory, container: new Docker().getContainer(`ordeal-${open.cluster.run}-n1`) };
}

async function cpuOf({ container }) {
  return (await container.stats({ stream: false, 'one-shot': true })).cpu_stats.cpu_usage.total_usage;
}

async function write({ clients }, forSeconds) {
  const since = performance.now();
  const elapsed = () => (performance.now() - since) / 1000;
  let writes = 0;
  await Promise.all(
    clients.map(async (client, key) => {
      while (elapsed() < forSeconds) {
        const { type } = await client.invoke({ f: 'write', key, value: writes }, { signal });
        if (type === 'ok') writes++;
      }
    }),
  );
  return { writes, seconds: elapsed() };
}
