/** The verdict of a run whose change of members is never settled. */
import { expect, test } from 'vitest';
import { leavesClusterUsable } from '../../src/verdict/run.ts';
import type { FakeCluster } from '../fault/fake-cluster.ts';
import { runStore } from './run-store.ts';
import { brokenStores, except, healthy, unavailable } from './stores.ts';

const onlyOneServes = except(({ hit, node }) => (hit && node !== 'n3' ? unavailable : undefined));

test.each([
  ['is healthy', healthy, 'unknown', []],
  ['serves through one node', onlyOneServes, 'unknown', []],
  ['serves no client', brokenStores.hangs, 'fail', ['writes-unavailable']],
  ['loses data', brokenStores['forgets once'], 'fail', [expect.any(String)]],
] as const)('a pending change of a store that %s', async (_, store, verdict, violations) => {
  for (const step of ['remove member', 'add member', 'replicate']) {
    const onCluster = (cluster: FakeCluster): void => {
      cluster.with('membership', 'disks').before = call => {
        if (call === step) throw new Error('another change is in progress');
      };
    };
    const run = await runStore(store, { workload: 'lin-kv', kind: 'replace-member', onCluster });
    expect([run.verdict, run.facts.errors, leavesClusterUsable([run.decision])]).toEqual([verdict, [], false]);
    expect(run.violations).toEqual(verdict === 'fail' ? expect.arrayContaining([...violations]) : []);
    expect(run.facts.notReady).toEqual([expect.stringContaining('another change is in progress')]);
    if (verdict === 'unknown') expect(run.judgement.results.map(({ validity }) => validity)).not.toContain('invalid');
  }
});
