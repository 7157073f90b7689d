/** A program for what c8d936d1 added to the API. It compiles and passes with that release, so it must never be adapted. */
import assert from 'node:assert/strict';
import * as ordeal from 'ordeal';

for (const name of ['write-once', 'recreate']) assert.equal(ordeal.workloadByName(name).name, name);
for (const name of ['read-back', 'etcd-robustness']) assert.equal(ordeal.checkerByName(name).name, name);

const mix = await ordeal.planRun({ system: 'etcd', workload: 'lin-kv', alongside: ['write-once'] });
assert.equal(mix.plan.alongside?.[0]?.workload, 'write-once');

export const traits: ordeal.Workload['audit'] = { rank: 1, checks: ['durability', 'consistency'] };
