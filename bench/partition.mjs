/**
 * Measures how long it takes to partition five nodes in Docker (etcd), and to heal them: from the call until a probe has shown
 * on every cut link that packets no longer arrive, or arrive again. The time of the probe is included.
 *
 *     npm run build && node bench/partition.mjs [times=20] [direct|overlay]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Random } from '../build/base/random.js';
import { systemClock } from '../build/base/time.js';
import { systemFor } from '../build/config/systems.js';

const times = Number(process.argv[2] ?? 20);
const network = process.argv[3] ?? 'direct';
const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const [left, right] = [nodes.slice(0, 2), nodes.slice(2)];
const links = left.flatMap(from =>
  right.flatMap(to => [
    { from, to },
    { from: to, to: from },
  ]),
);
const directory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
const open = await systemFor({ name: 'etcd', bugs: [] }).open({
  nodes,
  workload: 'lin-kv',
  random: Random.fromSeed('partition'),
  clock: systemClock(),
  directory,
  latency: { distribution: 'constant', meanMs: 0 },
  network,
  signal: new AbortController().signal,
  onProgress: console.error,
});
const figures = { applied: [], inForce: [], lifted: [], healed: [] };
try {
  for (let count = 0; count < times; count++) {
    const [applied, inForce] = await until(
      links.map(link => ({ ...link, cut: true })),
      false,
    );
    const [lifted, healed] = await until([], true);
    figures.applied.push(applied);
    figures.inForce.push(inForce);
    figures.lifted.push(lifted);
    figures.healed.push(healed);
  }
} finally {
  await open[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
}
for (const [name, all] of Object.entries(figures)) {
  const sorted = all.toSorted((one, other) => one - other);
  const at = share => sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))].toFixed(0);
  console.log(`${name}: median ${at(0.5)} ms, 90 % within ${at(0.9)} ms, all within ${at(1)} ms`);
}

/** Milliseconds until the call returned, and until a probe has confirmed the rules on every link. */
async function until(rules, open_) {
  const begin = performance.now();
  await open.cluster.network.apply(rules);
  const applied = performance.now() - begin;
  for (;;) {
    const seen = await open.cluster.network.probe(links);
    if (seen.every(one => one === open_)) return [applied, performance.now() - begin];
  }
}
