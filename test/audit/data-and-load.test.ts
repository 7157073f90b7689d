import { expect, test } from 'vitest';
import { DataAndLoadSampler } from '../../src/audit/data-and-load.ts';
import { planFor, subjectOf } from '../../src/audit/subject.ts';
import type { RunRequest } from '../../src/config/request.ts';

/** The values that occur in ten minutes of episodes. */
async function sampled(request: RunRequest) {
  const subject = await subjectOf('store', { ...request, tuning: {} });
  const { plan } = await planFor(subject, 'lin-kv');
  const sampler = new DataAndLoadSampler(subject);
  const plans = Array.from({ length: 40 }, (_, at) => sampler.addTo({ ...plan, seed: String(at) }));
  return {
    kinds: new Set(plans.flatMap(each => each.dataKinds ?? [])).size,
    load: new Set(plans.flatMap(each => each.load ?? [])).size,
    coldKeys: plans.flatMap(each => each.coldKeys ?? []),
    idleMs: plans.flatMap(each => each.idleMs ?? []),
  };
}

test.each<[RunRequest, object]>([
  [{ system: 'etcd' }, { kinds: 6, load: 3, coldKeys: Array(5).fill(20_000), idleMs: [65_000] }],
  [
    { system: 'etcd', rate: 50, coldKeys: 0 },
    { kinds: 6, load: 1, coldKeys: [], idleMs: [65_000] },
  ],
  [{ bin: 'node' }, { kinds: 0, load: 3, coldKeys: [], idleMs: [] }],
  [
    { bin: 'node', dataKinds: ['large'], coldKeys: 70, rate: 50 },
    { kinds: 1, load: 2, coldKeys: Array(5).fill(70), idleMs: [65_000] },
  ],
  [
    { system: 'etcd', load: ['none'], coldKeys: 0, idle: '0s' },
    { kinds: 6, load: 0, coldKeys: [], idleMs: [] },
  ],
])('an audit of %j samples data and load within its limits', async (request, expected) => {
  expect(await sampled(request)).toEqual(expected);
});

test('a watch with slow readers gets the usual rate, even in a mix', async () => {
  const subject = await subjectOf('store', { system: 'etcd', tuning: {} });
  const { plan } = await planFor(subject, 'watch');
  const sampler = new DataAndLoadSampler(subject);
  const plans = Array.from({ length: 40 }, (_, at) => sampler.addTo({ ...plan, rate: 5, seed: String(at) }));
  const rates = plans.map(({ load = [], rate }) => `${load.includes('slow-readers')} ${rate}`);
  expect(new Set(rates)).toEqual(new Set(['false 5', `true ${plan.rate}`]));
});

test.each<[RunRequest, unknown[]]>([
  [{}, [true, undefined]],
  [{ dataKinds: ['empty'] }, [undefined]],
])('with %j, padded values are sometimes incompressible if large text is allowed', async (request, expected) => {
  const subject = await subjectOf('store', { system: 'etcd', tuning: {}, ...request });
  const { plan } = await planFor(subject, 'lin-kv');
  const sampler = new DataAndLoadSampler(subject);
  const plans = Array.from({ length: 20 }, (_, at) => sampler.addTo({ ...plan, valueBytes: 1_000, seed: String(at) }));
  expect(new Set(plans.map(each => each.isIncompressible))).toEqual(new Set(expected));
});
