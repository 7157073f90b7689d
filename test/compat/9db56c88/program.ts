/** A program for what 9db56c88 (1.2.0) added to the API. It compiles and passes with that release, so it must never be adapted. */
import assert from 'node:assert/strict';
import * as ordeal from 'ordeal';

export const client: ordeal.ClientProtocol = {
  name: 'constant',
  summary: 'responds to every read with null',
  ports: [7000],
  workloads: () => ['lin-kv'],
  ready: () => Promise.resolve(null),
  connect: () => Promise.reject(new ordeal.DefiniteError('no server')),
};

export const store: ordeal.Store = {
  ...client,
  pod: () => ({ image: { name: 'constant', build: { directory: '.' } }, command: ['serve'], data: { path: '/data' } }),
};

export const nudge: ordeal.FaultKind = {
  name: 'nudge',
  summary: 'does no harm',
  holds: 'process',
  forgets: 'nothing',
  prepare: context =>
    ordeal.nodeFault({
      context,
      strike: () => Promise.resolve(),
      measure: node => ({ tookEffect: true, evidence: `nudged ${node}` }),
      undo: () => Promise.resolve(),
    }),
};

export const failures: ordeal.Reporter = {
  name: 'failures',
  defaultFile: 'failures.txt',
  report({ runs }: ordeal.InvocationResult, { write }) {
    write(runs.map(({ name, title, asExpected }) => (asExpected ? '' : `${name}: ${title}\n`)).join(''));
  },
};

export const verified: ordeal.Verified = { guarantee: 'durability', count: 12, fault: 3 };

assert.equal(typeof ordeal.nodeFault, 'function');

const held = await ordeal.planRun({ system: 'etcd', workload: 'lin-kv', nemesis: ['hold'] });
assert.equal(held.plan.schedule[0]?.kind, 'hold');
