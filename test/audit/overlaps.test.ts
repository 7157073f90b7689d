/**
 * Episodes with aligned pairs of faults, and with a degraded network in the background.
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { present } from '../../src/base/assert.ts';
import { Random } from '../../src/base/random.ts';
import { checkSchedule } from '../../src/fault/kinds/catalogue.ts';
import { variationOf } from '../../src/audit/planner/candidates.ts';
import { Overlaps } from '../../src/audit/planner/overlaps.ts';
import type { Episode } from '../../src/audit/planner/space.ts';
import { subjectOf } from '../../src/audit/subject.ts';
import { survey } from '../../src/audit/survey/survey.ts';

const spaceOf = async (request = {}) => (await survey(await subjectOf('', { seed: '1', ...request }), {})).space;
const spaces = await Promise.all([{}, { system: 'etcd' }, { system: 'nats' }].map(spaceOf));

function draw(space, seed: number, allows: (episode: Episode) => boolean = () => true) {
  const overlaps = new Overlaps();
  return Array.from({ length: 6 }, (_, at) => overlaps.next({ space, random: Random.fromSeed(seed).fork(at), allows }));
}

function forEachAudit(check: (space, seed: number) => void) {
  fc.assert(fc.property(fc.constantFrom(...spaces), fc.nat(), check), { numRuns: 9 });
}

test('pairs keep their alignment, in the episode and in its variations', () => {
  forEachAudit((space, seed) => {
    const episodes = draw(space, seed).map(each => present(each));
    const seen = new Set();
    for (const episode of episodes.flatMap(each => [each, variationOf(each, space, Random.fromSeed(seed))])) {
      checkSchedule(episode.schedule, ['n1', 'n2', 'n3']);
      expect(episode.schedule.map(({ kind }) => kind)).toEqual(episode.moves.map(({ kind }) => kind));
      for (const [at, { alignment }] of episode.moves.entries()) {
        if (!alignment) continue;
        seen.add(alignment);
        const [first, second] = episode.schedule.slice(at);
        expect(second.beginMs).toBeLessThan(first.endMs);
        expect([Math.sign(second.beginMs - first.beginMs), Math.sign(second.endMs - first.endMs)]).toEqual(
          { 'same-begin': [0, 1], 'same-end': [1, 0], 'across-end': [1, 1] }[alignment],
        );
      }
    }
    expect(seen.size).toBe(3);
  });
});

test('a background covers every other fault, and ends within the episode', () => {
  forEachAudit((space, seed) => {
    const episodes = draw(space, seed).filter(each => each?.background);
    expect(episodes).not.toEqual([]);
    for (const episode of episodes.flatMap(each => [each, variationOf(each, space, Random.fromSeed(seed))])) {
      const count = episode.background.length;
      const others = episode.schedule.slice(0, -count);
      expect(others.filter(({ kind }) => episode.background.some(move => move.kind === kind))).toEqual([]);
      for (const { beginMs, endMs } of episode.schedule.slice(-count)) {
        expect(beginMs).toBeLessThanOrEqual(Math.min(...others.map(fault => fault.beginMs)));
        expect(endMs).toBeGreaterThan(Math.max(...others.map(fault => fault.endMs)));
        expect(endMs).toBeLessThan(episode.timeLimitMs);
      }
    }
  });
});

test('overlaps leave out known findings and faults that are excepted or destroy data', () => {
  forEachAudit((space, seed) => {
    const episodes = draw(space, seed, ({ moves }) => moves.every(({ kind }) => kind !== 'pause'));
    const moves = episodes.flatMap(each => present(each).moves);
    expect(moves.filter(({ kind, isExcepted, isExclusive }) => kind === 'pause' || isExcepted || isExclusive)).toEqual(
      [],
    );
  });
});

test.each([{ overlap: false }, { nodes: 1 }])('nothing overlaps with %j', async request => {
  expect(draw(await spaceOf(request), 1).filter(Boolean)).toEqual([]);
});
