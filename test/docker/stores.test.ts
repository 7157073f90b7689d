/**
 * Stores of the catalogue keep the contract of a store. `ORDEAL_STORES=all`, or names such as `etcd,nats`, takes these instead of those that
 * were changed.
 *
 * @covers src/system src/client src/workloads
 */
import { expect, test } from 'vitest';
import { planRun, runAndJudge } from '../../src/index.ts';
import { descriptionOf, listSystems } from '../../src/system/catalogue.ts';
import { requested } from '../requested.ts';
import { folderOf } from '../system/folder-of.ts';
import { chosen, isCompiled, sourceOf } from './changed-stores.ts';
import { storeContract } from './store-contract.ts';

const stores = listSystems().flatMap(({ name }) => descriptionOf({ name, bugs: [] }) ?? []);
const named = requested('ORDEAL_STORES');
const candidates = stores.map(store => ({
  name: store.name,
  source: isCompiled(store) ? [folderOf(store.name)] : sourceOf(store.name),
}));
const taken = chosen(candidates, { usual: 'redis', named });
for (const store of stores) if (taken.includes(store.name)) storeContract(store);

// Only with Kafka's contract, because its image takes minutes to build.
if (taken.includes('kafka')) {
  test('a real broker passes kafka-txn, and its consumer group is drained', { timeout: 600_000 }, async () => {
    const request = { system: 'kafka', workload: 'kafka-txn', nodes: 1, nemesis: [], seed: '1', concurrency: '4' };
    const planned = await planRun({ ...request, timeLimit: '8s' });
    const { verdict, judgement } = await runAndJudge(planned, { out: '.ordeal/stores', keep: 'failures' });
    expect(verdict.verdict, verdict.reasons.join('\n')).toBe('pass');
    const { stats } = judgement.results.find(({ checker }) => checker === 'kafka-txn')!;
    for (const name of ['committed', 'aborted', 'consumed']) expect(stats[name], name).toBeGreaterThan(0);
  });
}
