/**
 * The search that learns: what an episode is said to have shown, which schedules it prefers, and how far it may vary them.
 */
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { present } from '../../src/base/assert.ts';
import { Random } from '../../src/base/random.ts';
import { nemesisByName } from '../../src/config/nemesis/nemesis.ts';
import { planSchema } from '../../src/config/plan/schema.ts';
import { lengthOf, type ScheduledFault } from '../../src/fault/fault.ts';
import { scheduleOf } from '../../src/fault/schedule.ts';
import { runDirectory } from '../../src/run/run-directory.ts';
import { drawEpisode, partOf, searchFor } from '../../src/session/episodes/draw.ts';
import { recordedBehaviour } from '../../src/session/episodes/learning/recorded-behaviour.ts';
import { ScheduleSearch } from '../../src/session/episodes/learning/schedule-search.ts';
import { spacingMs } from '../../src/session/episodes/learning/spacing.ts';
import { Workplace } from '../promises/ordeal.ts';

const nodes = ['n1', 'n2', 'n3'];

/** The schedules of so many episodes, each of which shows what `featuresOf` says. */
function searched(
  nemesis: string,
  {
    seed,
    count,
    featuresOf,
  }: { seed: number; count: number; featuresOf: (faults: readonly ScheduledFault[]) => string[] },
): readonly (readonly ScheduledFault[])[] {
  const drawn = (random: Random, timeLimitMs: number) => ({
    schedule: nemesis
      .split('+')
      .flatMap(name => scheduleOf(nemesisByName(name), { random: random.fork(name), timeLimitMs, nodes }))
      .toSorted((left, right) => left.beginMs - right.beginMs),
    timeLimitMs,
  });
  const search = new ScheduleSearch(drawn(Random.fromSeed(seed), spacingMs).schedule);
  return Array.from({ length: count }, (_, number) => {
    const random = Random.fromSeed(seed).fork(number);
    const { schedule } = partOf(drawn(random, 15_000), random, search);
    search.learn(schedule, featuresOf(schedule));
    return schedule;
  });
}

test('an episode shows what happened to its nodes, errors, kinds of log lines and messages, each in their order', () => {
  using workplace = new Workplace();
  const directory = runDirectory(workplace.out);
  mkdirSync(directory.logs, { recursive: true });
  const write = (file: string, ...lines: object[]) =>
    appendFileSync(file, lines.map(line => `${JSON.stringify(line)}\n`).join(''));
  const fault = (id: number, kind: string) => ({
    type: 'fault',
    phase: 'begin',
    fault: { id, kind, targets: ['n1'], description: '' },
  });
  const events = [
    { type: 'role', node: 'n1', leads: true },
    fault(1, 'pause'),
    fault(2, 'partition'),
    { type: 'info', process: 1, error: 'no response within 1000 ms' },
  ];
  write(directory.history, ...events.map((event, index) => ({ index, time: index, ...event })));
  appendFileSync(
    join(directory.logs, 'n2.log'),
    '2026-12-25T10:00:00.1Z follows n1 in term 3\n10:00:01 restarts\nhalf a li',
  );
  write(
    directory.messages,
    ...['n1', 'c1', 'n3'].map(from => ({ from, to: 'n2', arrived: 1, body: { type: `of-${from}` } })),
  );
  expect([...recordedBehaviour(directory, nodes).features]).toEqual([
    'node: leads',
    'node: leads, pause',
    'partition of 1 with the leader during pause of 1 with the leader',
    'node: pause, partition',
    'info: no response within # ms',
    'log: # follows # in term #',
    'log: # restarts',
    'log: # follows # in term #, then # restarts',
    'messages: none, then of-n1',
    'messages: of-n1, then of-n3',
  ]);
});

test('faults that have shown something rare come again more often than the others', () => {
  const hasLoss = (faults: readonly ScheduledFault[]) => faults.some(({ kind }) => kind === 'loss');
  let rare = 0;
  const share = (featuresOf: (faults: readonly ScheduledFault[]) => string[]) =>
    searched('swarm-mixed', { seed: 1, count: 300, featuresOf }).filter(hasLoss).length / 300;
  expect(share(() => [])).toBeLessThan(0.3);
  expect(share(faults => (hasLoss(faults) ? [`new ${rare++}`] : []))).toBeGreaterThan(0.5);
});

test('a variation has one to three faults of the nemesis, no more of them at once, and no shorter rests', () => {
  let rare = 0;
  const featuresOf = () => [`new ${rare++}`];
  fc.assert(
    fc.property(fc.nat(), seed => {
      for (const faults of searched('swarm-mixed', { seed, count: 30, featuresOf })) {
        expect([1, 2, 3]).toContain(faults.length);
        const atOnce = faults.map(
          ({ beginMs: ms }) => faults.filter(({ beginMs, endMs }) => beginMs <= ms && ms < endMs).length,
        );
        expect(Math.max(...atOnce)).toBeLessThanOrEqual(2);
        expect(Math.max(...faults.map(lengthOf))).toBeLessThanOrEqual(2500);
      }
      for (const faults of searched('wipe-one+partition-one', { seed, count: 30, featuresOf })) {
        const wipes = faults.filter(({ kind }) => kind === 'wipe');
        for (const [at, { endMs }] of wipes.entries())
          expect((wipes[at + 1]?.beginMs ?? Infinity) - endMs).toBeGreaterThanOrEqual(4_500);
      }
      for (const faults of searched('mixed-with-rests', { seed, count: 30, featuresOf })) {
        for (const [at, { kind, endMs }] of faults.entries()) {
          expect((faults[at + 1]?.beginMs ?? Infinity) - endMs).toBeGreaterThanOrEqual(kind === 'kill' ? 8_000 : 3_500);
        }
      }
    }),
    { numRuns: 5 },
  );
});

test('an episode is varied when its turn has come, into a plan that can be stored', async () => {
  const drawing = { cases: [{ name: 'toy', request: { system: 'toy' } }], seed: 's' };
  const search = await searchFor(present(drawing.cases[0]), drawing.seed);
  const episodes = await Promise.all(Array.from({ length: 20 }, (_, at) => drawEpisode(drawing, at + 1, search)));
  const isVaried = episodes.map(({ planned, decide }, at) => {
    const { plan } = decide?.() ?? planned;
    search.learn(plan.schedule, [`new ${at}`]);
    expect(planSchema.parse(plan)).toEqual(plan);
    return JSON.stringify(plan) !== JSON.stringify(planned.plan);
  });
  expect(isVaried.slice(0, 8)).not.toContain(true);
  expect(isVaried.slice(8).filter(Boolean).length).toBeGreaterThan(6);
});
