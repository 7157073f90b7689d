/** A regression plan that still fails is never lost, and a fault counts as needed only if replays show it. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { loadPlan } from '../../src/config/plan/load-plan.ts';
import { makePlan } from '../../src/config/plan/plan.ts';
import { failureKeeper, failureOfToday, keepShrunk } from '../../src/orchestrator/keep-plan.ts';
import { neededKinds } from '../../src/orchestrator/minimise/needed-kinds.ts';
import { fuzzRuns } from '../fuzz-runs.ts';
import { Workplace } from '../promises/ordeal.ts';

const finding = { signature: 'lost-write:lin-kv', title: 'Lost' };
const base = makePlan({ seed: '1' });

function planWith(kinds, timeLimitMs = 9_000) {
  const schedule = kinds.map((kind, at) => ({
    id: at + 1,
    kind,
    target: 'one',
    parameters: {},
    beginMs: at,
    endMs: at + 1,
  }));
  return { ...base, schedule, timeLimitMs };
}

test('of several bugs with one signature and one seed, each keeps a plan that shows it', () => {
  const bug = fc.record({
    needs: fc.constantFrom('kill', 'pause', 'partition'),
    isShrunk: fc.boolean(),
    extra: fc.boolean(),
  });
  const property = fc.property(fc.array(bug, { minLength: 1, maxLength: 5 }), bugs => {
    using place = new Workplace();
    const stored = () => readdirSync(place.out).map(name => loadPlan({ plan: join(place.out, name) }));
    const shown = () => new Set(stored().flatMap(({ schedule }) => schedule[0].kind));
    for (const { needs, isShrunk, extra } of bugs) {
      const before = shown();
      const plan = planWith(extra ? [needs, 'terminate'] : [needs]);
      failureKeeper(place.out)({ plan, blocking: [finding], directory: null });
      const failure = failureOfToday({ ...finding, failed: 3, runs: 3 });
      if (isShrunk) keepShrunk(place.out, { ...planWith([needs], 2_000), failure }, { from: [plan], onlyIfNew: true });
      expect([...shown()]).toEqual(expect.arrayContaining([...before, ...(isShrunk || !extra ? [needs] : [])]));
    }
    expect(stored().length).toBeLessThanOrEqual(2 * new Set(bugs.map(({ needs }) => needs)).size);
  });
  fc.assert(property, { numRuns: fuzzRuns(300) });
});

test.each([
  ['stale-read', 'stale-or-lost'],
  ['stale-or-lost', 'stale-read'],
])('a %s and a later %s share one plan', (...ids) => {
  using place = new Workplace();
  const [first, later] = ids.map(id => ({ signature: `${id}:lin-kv`, title: id }));
  const [plan, keep] = [planWith(['kill']), failureKeeper(place.out)];
  keep({ plan, blocking: [first], directory: null });
  keep({ plan: planWith(['pause']), blocking: [later], directory: null });
  failureKeeper(place.out)({ plan, blocking: [later], directory: null });
  const failure = failureOfToday({ ...later, failed: 3, runs: 3 });
  keepShrunk(place.out, { ...planWith([]), failure }, { from: [plan], onlyIfNew: false });
  expect(readdirSync(place.out)).toEqual([`toy-${ids[0]}-lin-kv.json`]);
});

test('a shrunk plan replaces the plan that it came from', () => {
  using place = new Workplace();
  const plan = planWith(['kill', 'pause']);
  failureKeeper(place.out)({ plan, blocking: [finding], directory: null });
  const failure = failureOfToday({ ...finding, failed: 3, runs: 3 });
  const file = keepShrunk(place.out, { ...planWith(['kill']), failure }, { from: [plan], onlyIfNew: true });
  expect([readdirSync(place.out).length, loadPlan({ plan: file }).schedule.length]).toEqual([1, 1]);
});

test.each([
  ['nothing was tried without them', [], []],
  ['only all were dropped at once', [[[], 0, 3]], []],
  ['one was dropped', [[['pause'], 0, 3]], ['kill']],
  ['the runs without it had no result', [[['pause'], 0, 0]], []],
  [
    'it failed once without it',
    [
      [['pause'], 0, 3],
      [[], 1, 2],
    ],
    [],
  ],
  [
    'each was dropped',
    [
      [['pause'], 0, 1],
      [['kill'], 0, 1],
    ],
    ['kill', 'pause'],
  ],
])('which of two faults are needed if %s', (_, tries, needed) => {
  const counted = tries.map(([kinds, failed, passed]) => ({ plan: planWith(kinds), counts: { failed, passed } }));
  expect(neededKinds(planWith(['kill', 'pause']), counted)).toEqual(needed);
});
