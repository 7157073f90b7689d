/**
 * The overhead of the harness: how many operations per second it records against a real store, as a percentage of what the
 * same clients do in a plain loop. Needs Docker and a build.
 *
 *   node bench/overhead.mjs [seconds] [rounds] [systems...]
 *
 * Plain and recorded rounds alternate on the same node, so that both run under the same conditions.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Random } from '../build/base/random.js';
import { nanosPerSecond, systemClock } from '../build/base/time.js';
import { timeLimit } from '../build/generator/timing.js';
import { workloadByName } from '../build/workloads/catalogue.js';
import { Recorder } from '../build/history/record/recorder.js';
import { interpret } from '../build/run/interpreter/interpreter.js';
import { systemFor } from '../build/system/catalogue.js';

const [seconds = 2, rounds = 8] = process.argv.slice(2, 4).map(Number);
const systems = process.argv.slice(4);
const threads = 10;
const clock = systemClock();
const signal = new AbortController().signal;
const nodes = ['n1'];
/** The shares of lin-kv: 40 % reads, 15 % writes, and 45 % compare-and-sets, of which a third succeed. */
const shares = { write: 3, cas: 3, read: 8, refused: 6 };
const mix = Random.fromSeed('mix').shuffle(Object.entries(shares).flatMap(([kind, count]) => Array(count).fill(kind)));

/** The same mix of operations as the workload, on one key per thread, without generator, recorder and deadlines. */
async function bare(open, round) {
  const until = performance.now() + seconds * 1000;
  let operations = 0;
  await Promise.all(
    Array.from({ length: threads }, async (_, thread) => {
      const client = await open.connect('n1', round * 1000 + thread);
      const context = { signal };
      const key = 1_000_000 + thread;
      let held = 1;
      for (let value = 1; performance.now() < until; value++) {
        for (const kind of mix) {
          const f = kind === 'refused' ? 'cas' : kind;
          const argument = f === 'read' ? null : f === 'write' ? value : [kind === 'cas' ? held : 0, value];
          if (kind === 'write' || kind === 'cas') held = value;
          await client.invoke({ f, key, value: argument }, context);
        }
        operations += mix.length;
      }
      await client[Symbol.asyncDispose]();
    }),
  );
  return operations / seconds;
}

async function recorded(open, directory, round) {
  const random = Random.fromSeed(`overhead ${round}`);
  const recorder = Recorder.create({
    path: join(directory, `history-${round}.jsonl`),
    clock,
    header: { ordeal: 1, system: 'bench', workload: 'lin-kv', model: 'cas-register', seed: '1', nodes, startedAt: '' },
  });
  const main = workloadByName('lin-kv').main({ random, nodes, concurrency: threads });
  const { operations } = await interpret({
    generator: timeLimit(seconds * nanosPerSecond, main),
    threads,
    nodes,
    connect: (node, process) => open.connect(node, round * 1000 + 500 + process),
    recorder,
    clock,
    operationTimeoutMs: 2000,
  });
  await recorder[Symbol.asyncDispose]();
  return operations / seconds;
}

for (const name of systems.length > 0 ? systems : ['etcd', 'redis']) {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const open = await systemFor({ name, bugs: [] }).open({
    nodes,
    workload: 'lin-kv',
    random: Random.fromSeed(name),
    clock,
    directory,
    latency: { distribution: 'constant', meanMs: 0 },
    signal,
    onProgress: console.error,
  });
  const ratios = [];
  try {
    for (let round = 0; round < rounds; round++) {
      const alone = await bare(open, round);
      const whole = await recorded(open, directory, round);
      ratios.push(whole / alone);
      console.log(
        `${name}: bare ${alone.toFixed(0)}/s, recorded ${whole.toFixed(0)}/s, ${((whole / alone) * 100).toFixed(0)} %`,
      );
    }
  } finally {
    await open[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  }
  const middle = ratios.toSorted((left, right) => left - right)[Math.floor(ratios.length / 2)];
  console.log(`${name}: median ${(middle * 100).toFixed(0)} % of the plain loop, ${threads} clients`);
}
