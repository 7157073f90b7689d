/**
 * Sharded audits in the pods of the nightly Job. Pods 0 and 1 are shards, and pod 2 writes the report.
 */
import assert from 'node:assert/strict';
import { until } from './api.mjs';
import { install } from './night.mjs';

const cases = {
  async pass({ start }) {
    await assertPasses(await start());
  },

  async killed({ start }) {
    const night = await start();
    const [other, victim] = await Promise.all([night.start(0), night.start(1)]);
    await night.wrote(1, /^shard-/);
    await victim.kill();
    assert.deepEqual([await other.exit, await victim.exit], [0, 137]);
    await night.run(2);
    await assertLost(night);
  },

  async violation({ start }) {
    const night = await start({ audit: '--episodes 2 --bug stale-read --bail' });
    assert.equal((await night.run(0, 1, 2))[2], 1);
    assert.equal((await night.ending()).type, 'Failed');
    const { verdict, missingShards, audits } = night.page();
    assert.deepEqual([verdict, missingShards], ['fail', []]);
    assert.notEqual(audits[0].findings.length, 0);
  },

  async scheduled({ start }) {
    await assertPasses(await start({ schedule: '* * * * *', parallelism: 1 }));
  },

  async evicted({ start }) {
    const night = await start({ audit: '--episodes 4' });
    const others = night.run(0, 2);
    const victim = await night.start(1);
    await night.wrote(1, /^audit-/);
    await victim.evict();
    assert.equal(await victim.exit, 130);
    await others;
    await assertLost(night);
    assert.ok(night.page().runs.some(({ path, verdict }) => path.includes('/shard-2/') && verdict === 'pass'));
  },

  async 'reused-name'({ start, kubectl }) {
    await assertPasses(await start());
    await kubectl('delete', 'job/night');
    const night = await start();
    await night.reject(1);
    assert.deepEqual(await night.run(0, 2), [0, 2]);
    await assertLost(night);
  },

  async 'all-lost'({ start }) {
    const night = await start();
    await Promise.all([night.reject(0), night.reject(1)]);
    assert.deepEqual(await night.run(2), [64]);
    assert.deepEqual(await night.ending(), { type: 'Failed', failed: '0-2' });
  },

  // One shard runs too long, and the other is never scheduled.
  async deadline({ start }) {
    const night = await start({ audit: '--for 1h --rate 20', deadline: 45, activeDeadlineSeconds: 220 });
    const [shard, report] = await night.run(0, 2);
    assert.equal(shard, 124);
    assert.notEqual(report, 0);
    assert.notEqual(night.page().verdict, 'pass');
    assert.equal(night.page().missingShards.length, 2);
    assert.equal((await night.ending()).type, 'Failed');
  },

  async forbidden({ start, kubectl }) {
    await kubectl('delete', 'rolebinding/ordeal');
    const pod = await (await start()).start(0);
    assert.equal(await pod.exit, 69);
    assert.match(await pod.log(), /cannot get resource "jobs"/);
  },

  async 'api-errors'({ start, kubectl }) {
    const night = await start({ parallelism: 3 });
    const report = await night.start(2);
    const waiting = await until('the report pod to wait', report.log);
    await kubectl('delete', 'role/ordeal');
    await until('an error', async () => (await report.log()) !== waiting);
    await kubectl('create', 'role', 'ordeal', '--verb=get', '--resource=jobs');
    assert.deepEqual([...(await night.run(0, 1)), await report.exit], [0, 0, 0]);
  },
};

async function assertPasses(night) {
  assert.deepEqual(await night.run(0, 1, 2), [0, 0, 0]);
  assert.equal((await night.ending()).type, 'Complete');
  const { verdict, audits, runs } = night.page();
  assert.equal(verdict, 'pass');
  assert.equal(audits.length, 1);
  assert.equal(audits[0].episodes, 2);
  assert.equal(new Set(runs.map(({ seed }) => seed)).size, 2);
}

async function assertLost(night) {
  assert.deepEqual(await night.ending(), { type: 'Failed', failed: '1,2' });
  assert.notEqual(night.page().verdict, 'pass');
  assert.equal(night.page().missingShards.length, 1);
}

export const nights = Object.fromEntries(
  Object.entries(cases).map(([name, test]) => [
    `night-${name}`,
    async (namespace, directory) => await test(await install(namespace, directory)),
  ]),
);
