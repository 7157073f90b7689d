/**
 * Every workload of the catalogue against every kind of broken store, and against healthy controls.
 */
import { describe, expect, test } from 'vitest';
import type { BuiltInWorkload } from '../../src/workloads/built-in.ts';
import { workloads } from '../../src/workloads/catalogue.ts';
import { runStore } from './run-store.ts';
import { brokenStores, healthyStores } from './stores.ts';

const stores = { ...brokenStores, ...healthyStores };
type StoreName = keyof typeof stores;

interface Exemption {
  readonly appliesTo: (workload: BuiltInWorkload) => boolean;
  readonly stores: readonly StoreName[];
  /** @default 'pass' */
  readonly verdict?: 'vacuous';
  readonly reason: string;
}

const named = (wanted: string) => (workload: BuiltInWorkload) => workload.name === wanted;

/** Cells that cannot apply. They run too and must get the listed verdict, so none goes stale. */
const exemptions: readonly Exemption[] = [
  {
    appliesTo: named('echo'),
    stores: ['keeps nothing', 'forgets once', 'applies twice', 'one empty replica'],
    reason: 'an echo server has no state',
  },
  {
    appliesTo: named('unique-ids'),
    stores: ['invents', 'applies twice'],
    reason: 'any unused identifier is correct, and gaps are allowed',
  },
  {
    appliesTo: workload => workload.finalReads([0]).length === 0,
    stores: ['drops new writes', 'stops replicating'],
    reason: 'the defect changes only what reads return, and the workload has none',
  },
  { appliesTo: named('write-once'), stores: ['applies twice'], reason: 'a key has only one write' },
  { appliesTo: named('queue'), stores: ['applies twice'], reason: 'at-least-once delivery allows duplicates' },
  {
    appliesTo: named('queue'),
    stores: ['one empty replica', 'stops replicating'],
    reason: 'a message need only come out of one node, and the others deliver all of them',
  },
  {
    appliesTo: named('lock'),
    stores: ['applies twice'],
    verdict: 'vacuous',
    reason: 'the repeated acquire keeps the lock held, and refusing a lock is always safe',
  },
  {
    appliesTo: named('saga'),
    stores: ['only the leader responds'],
    verdict: 'vacuous',
    reason: 'the nodes are different services, so none can respond for another',
  },
];

const seeds = Array.from({ length: Number(process.env['ORDEAL_MATRIX_SEEDS'] ?? 1) }, (_, at) => String(at + 1));

describe.each(workloads)('$name', workload => {
  for (const [name, store] of Object.entries(stores)) {
    const exempt = exemptions.find(each => each.appliesTo(workload) && each.stores.includes(name as StoreName));
    const usual = name in healthyStores ? 'pass' : 'fail';
    const expected = exempt ? (exempt.verdict ?? 'pass') : usual;
    test.each(seeds)(`${name}: ${exempt ? `not applicable, ${exempt.reason}` : usual} (seed %s)`, async seed => {
      const { verdict, reasons, liveness } = await runStore(store, { workload: workload.name, seed });
      expect(verdict, reasons.join('\n')).toBe(expected);
      // No release has ever worked there, so the probe accuses nobody. The history fails by itself.
      const canProbe = workload.name !== 'lock' || name !== 'keeps nothing';
      expect(liveness?.stats['status']).toBe(canProbe ? 'probed' : 'missing');
    });
  }
});
