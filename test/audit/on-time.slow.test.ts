/** What an audit does with the time that it is given. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Audit } from '../../src/audit/audit.ts';
import { Ending } from '../../src/audit/ending.ts';
import { Planner } from '../../src/audit/planner/planner.ts';
import { subjectOf } from '../../src/audit/subject.ts';
import { survey } from '../../src/audit/survey/survey.ts';
import { Random } from '../../src/base/random.ts';
import { signalAfter } from '../../src/base/time.ts';
import { parseRunFile } from '../../src/config/run-file.ts';
import { preparationsFor } from '../../src/orchestrator/pool/cluster-kind.ts';
import { FakeClock } from '../fake-clock.ts';

const spaceOf = async (request, options = {}) =>
  (await survey(await subjectOf('', { seed: '1', ...request }), options)).space;

/** The episodes that end in time, if each costs five seconds besides its main phase. */
function episodesWithin(space, { budgetMs, seed = 1 }) {
  const planner = new Planner(space, Random.fromSeed(seed));
  planner.orderFor({ budgetMs });
  const episodes = [];
  for (let spentMs = 0; ; ) {
    const episode = planner.next();
    spentMs += episode.timeLimitMs + 5_000;
    if (spentMs > budgetMs) return episodes;
    episodes.push(episode);
  }
}

const keyed = ['lin-kv', 'rw-kv', 'write-once', 'recreate', 'lww-map', 'lock'];

test.each([
  ['etcd', { system: 'etcd' }],
  ['redis', { system: 'redis' }],
  ['nats', { system: 'nats' }],
  ['the toy store', {}],
  ['a --bin node', { bin: 'node' }, { workloads: keyed }],
])('in three minutes, %s sees every fault family, and deletes', async (_, request, options) => {
  const space = await spaceOf({ ...request, slower: 1 }, options);
  const property = fc.property(fc.nat(), seed => {
    const episodes = episodesWithin(space, { budgetMs: 180_000, seed });
    const families = moves => new Set(moves.map(({ family }) => family));
    expect(families(episodes.flatMap(({ moves }) => moves))).toEqual(families(space.moves));
    const deletes = workloads => workloads.some(each => each.deletes);
    expect(deletes(episodes.flatMap(each => [each.workload, ...each.alongside]))).toBe(deletes(space.workloads));
  });
  fc.assert(property, { numRuns: 5 });
});

test('episodes that turn out to be slow move the remaining families to the front', async () => {
  const planner = new Planner(await spaceOf({ system: 'etcd' }), Random.fromSeed(1));
  planner.orderFor({ budgetMs: 1_800_000 });
  const seen = new Set(planner.next().moves.map(({ family }) => family));
  planner.orderFor({ budgetMs: 1_700_000, extraMs: 200_000 });
  const next = [planner.next(), planner.next(), planner.next()];
  const news = next.map(({ moves }) => moves.length === 0 || moves.some(({ family }) => !seen.has(family)));
  expect([news, next.map(({ stormLength }) => stormLength)]).toEqual([
    [true, true, true],
    [0, 0, 0],
  ]);
});

test('a long audit keeps the usual order', async () => {
  const space = await spaceOf({ system: 'etcd' });
  const usual = new Planner(space, Random.fromSeed(1));
  const episodes = episodesWithin(space, { budgetMs: 1_800_000 }).slice(0, 20);
  expect(episodes.map(({ schedule }) => schedule)).toEqual(episodes.map(() => usual.next().schedule));
});

/** The first two episodes of an audit of three containers. */
async function firstOfContainers({ lines = '', budgetMs = 180_000, seed = '1', startMs }) {
  const text = `system: {image: store, data: /data, client: redis}\nnodes: 3\n${lines}`;
  const subject = await subjectOf('', parseRunFile(text, 'ordeal.yaml', { environment: {} }).request);
  const found = { ...(await survey(subject, {})), ...(startMs && { facts: { startMs } }) };
  const audit = new Audit(subject, found, { seed, shard: { index: 1, count: 1 }, mostEpisodes: Infinity, budgetMs });
  return { audit, first: (await audit.next()).decide(), second: await audit.next() };
}

const aims = ({ plan }) => plan.schedule.map(({ kind, target }) => `${kind} ${target}`);
const essentials = ['kill primaries', 'partition primaries', 'power-loss all'];

test.each([
  { seed: '1' },
  { seed: '2', budgetMs: 300_000, startMs: 3_000 },
  { seed: '3', budgetMs: 900_000, startMs: 40_000 },
])("a short audit of a user's containers begins with the leader and the power, on one cluster: %j", async options => {
  const { audit, first, second } = await firstOfContainers(options);
  expect(aims(first)).toEqual(essentials);
  expect(first.plan.schedule.map(({ failoverWithinMs }) => failoverWithinMs)).toEqual([30_000, 30_000, undefined]);
  expect([first.plan.quorum, second.planned.plan.quorum]).toEqual(['off', 'auto']);
  expect(first.plan.alongside).toHaveLength(2);
  const surveyed = { ...first, plan: { ...first.plan, schedule: audit.firstFaults } };
  expect([preparationsFor(surveyed), preparationsFor(first)]).toEqual([['power'], ['power']]);
  expect(aims(second.planned).join()).toContain('pause');
});

test('a long audit of them begins as usual, and a fault that the claims except is kept apart', async () => {
  expect((await firstOfContainers({ budgetMs: 1_800_000 })).audit.firstFaults).toEqual([]);
  const lines = 'claims: {except: [{guarantees: durability, under: [power-loss], reason: no fsync}]}';
  const { first, second } = await firstOfContainers({ lines });
  expect([aims(first), aims(second.planned)]).toEqual([essentials.slice(0, 2), essentials.slice(2)]);
});

test('all workloads on keys share the first faults of a --bin node', async () => {
  const space = await spaceOf({ bin: 'node' }, { workloads: [...keyed, 'g-set'] });
  const { workload, alongside } = new Planner(space, Random.fromSeed(1)).next();
  expect(new Set([workload, ...alongside].map(({ name }) => name))).toEqual(new Set(keyed));
});

/** When each signal is aborted, in seconds. `events` are called at their second. */
async function endingWith(events, { owesEpisode = false, surveySeconds = 0 } = {}) {
  const clock = new FakeClock();
  const ending = new Ending();
  using time = signalAfter(clock, 20_000);
  await clock.advance(surveySeconds * 1_000);
  const leftMs = () => Math.max(0, 20_000 - clock.now() / 1e6);
  const overtimeMs = () => Math.max(0, clock.now() / 1e6 - 20_000);
  using _ = ending.watch({ clock, noNewRuns: time.signal, leftMs, overtimeMs, owesEpisode });
  const times = {};
  for (const name of ['noNewRuns', 'wrapUp', 'discard'])
    ending[name].addEventListener('abort', () => (times[name] = clock.now() / 1e9));
  for (const [second, event] of events) clock.schedule((second - surveySeconds) * 1_000, () => event(ending));
  await clock.advance(50_000);
  return times;
}

const begins = ending => ending.noteBegun();
const endsFault = ending => ending.noteFaultEnded();
const closesIn = seconds => ending => ending.noteResult(seconds * 1_000);

test.each([
  [
    'runs are wrapped up on time, and stopped 12 s later',
    [[10, closesIn(2)]],
    { noNewRuns: 20, wrapUp: 20, discard: 32 },
  ],
  ['a store that recovers slowly begins earlier', [[10, closesIn(17)]], { noNewRuns: 15, wrapUp: 15, discard: 32 }],
  ['a first episode is shortened', [[5, endsFault]], { noNewRuns: 20, wrapUp: 24 }],
  ['a first episode waits for its first fault', [[26, endsFault]], { noNewRuns: 20, wrapUp: 26 }],
  ['a first episode heals in time for a result', [[30, endsFault]], { noNewRuns: 20, wrapUp: 27 }],
])('%s', async (_, events, times) => {
  expect(await endingWith([[1, begins], ...events])).toEqual(times);
});

test('a survey that uses up the time is followed by one episode, which ends on time too', async () => {
  const events = [
    [23, begins],
    [25, endsFault],
    [28, closesIn(3)],
  ];
  expect(await endingWith(events, { owesEpisode: true, surveySeconds: 22 })).toEqual({
    noNewRuns: 23,
    wrapUp: 25,
    discard: 32,
  });
});
