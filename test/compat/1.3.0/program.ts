/** A program for what 1.3.0 added to the API. It compiles and passes with that release, so it must never be adapted. */
import assert from 'node:assert/strict';
import * as ordeal from 'ordeal';
import type { EpisodeOptions } from 'ordeal/fast-check';

export const system = { image: 'store', client: 'redis', data: ['/data', '/log'] } satisfies ordeal.SystemConfiguration;

export const patience: Partial<EpisodeOptions> = {
  convergeWithinMs: 30_000,
  stableForMs: 0,
  longestFaultMs: 1_500,
  lists: 'ordered',
};

const shaped = await ordeal.planRun({ system: 'redis', workload: 'rw-kv', shape: 'grow,bytes=100' });
assert.deepEqual([shaped.plan.shape?.keys, shaped.plan.shape?.bytes], [10_000, 100]);

const watched = await ordeal.planRun({ system: 'toy', workload: 'g-set', stableFor: '2s', knownBugs: 'none' });
assert.equal(watched.plan.stableForMs, 2_000);
