/**
 * The life of a regression plan: found, still failing, fixed, and back again.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { present } from '../../src/base/assert.ts';
import { regressionsOf, resultLine, saveCounts } from '../../src/cli/bugs/regressions.ts';
import { loadPlan } from '../../src/config/plan/load-plan.ts';
import { makePlan } from '../../src/config/plan/plan.ts';
import { entryOf } from '../../src/journal/entry.ts';
import { cleanRunsNeeded, isFixed } from '../../src/verdict/fixed.ts';
import { shows } from '../../src/verdict/run.ts';
import type { KnownFailure } from '../../src/run/plan.ts';
import { Pool } from '../../src/orchestrator/pool/pool.ts';
import { failureKeeper, keepFailure } from '../../src/orchestrator/keep-plan.ts';
import { mentioning, withSnapshot } from '../messages.ts';
import { Workplace } from '../promises/ordeal.ts';
import { MemoryStore, meterOf } from './memory-store.ts';
import { keepPlan } from './keep-plan.ts';

const { signal } = new AbortController();
const known = { signature: 'lost-write:lin-kv', title: 'Lost', failed: 18, runs: 20, clean: 0, foundOn: '2026-01-01' };

const loadRegressions = folder =>
  regressionsOf(folder, { index: 1, count: 1 }, { quarantines: [], everyRequest: [], mainMs: Infinity });

const name = 'kept';

function replayOf(outcome) {
  return { ...entryOf({ ...outcome, name, decision: outcome, findings: [] }), role: 'regression' };
}

test.each([
  [18, 20, 2],
  [1, 10, 44],
  [1, 1, 44],
  [20, 20, 2],
  [5, 10, 7],
])('a failure in %i of %i runs is fixed after %i clean ones', (failed, runs, needed) => {
  expect(cleanRunsNeeded({ failed, runs })).toBe(needed);
});

test('a failure is kept once, and its file counts what later calls have seen', async () => {
  using workplace = new Workplace();
  const store = new MemoryStore();
  const each = await store.planned();
  await using pool = new Pool({ out: workplace.out, signal, jobs: 1, meter: meterOf() });
  expect(keepFailure(workplace.out, present(await pool.run(each, signal)))).toBeNull();
  store.bug = 'stale';
  const outcome = present(await pool.run(each, signal));
  const file = present(keepFailure(workplace.out, outcome));
  expect(keepFailure(workplace.out, outcome)).toBeNull();

  const stored = (): KnownFailure => present(loadPlan({ plan: file }).failure);
  expect(stored()).toMatchObject({ failed: 1, runs: 1, clean: 0 });
  keepPlan(workplace.out, { ...each.planned.plan, failure: { ...stored(), failed: 18, runs: 20 } });
  const call = async (bug: MemoryStore['bug']): Promise<string> => {
    store.bug = bug;
    saveCounts({ name, file, failure: stored() }, [replayOf(await pool.run(each, signal))], expect.unreachable);
    const { failed, runs } = stored();
    return `${failed} of ${runs}${isFixed(stored()) ? ', fixed' : ''}`;
  };
  expect([await call('stale'), await call(null), await call(null), await call(null), await call('stale')]).toEqual([
    '19 of 21',
    '19 of 21',
    '19 of 21, fixed',
    '19 of 21, fixed',
    '20 of 22',
  ]);
});

test('a plan that is fixed stays, and a later failure with its signature gets a plan beside it', async () => {
  using workplace = new Workplace();
  const store = Object.assign(new MemoryStore(), { bug: 'stale' });
  await using pool = new Pool({ out: workplace.out, signal, jobs: 1, meter: meterOf() });
  const outcome = present(await pool.run(await store.planned(), signal));
  const fixed = { ...known, signature: outcome.verdict.cause, clean: 2 };
  const first = keepPlan(workplace.out, { ...outcome.plan, failure: fixed });
  const second = first.replace(/\.json$/, '-2.json');
  expect([keepFailure(workplace.out, outcome), keepFailure(workplace.out, outcome)]).toEqual([second, null]);
  // As `ordeal minimise` does.
  expect(keepPlan(workplace.out, { ...outcome.plan, failure: { ...fixed, clean: 0 } })).toBe(second);
  expect(loadPlan({ plan: first }).failure).toEqual(fixed);
  rmSync(first);
  expect(keepFailure(workplace.out, outcome)).toBeNull();
});

test('a folder that cannot be written hides no failure', async () => {
  using workplace = new Workplace();
  const store = new MemoryStore();
  store.bug = 'stale';
  const each = await store.planned();
  await using pool = new Pool({ out: workplace.out, signal, jobs: 1, meter: meterOf() });
  const folder = join(workplace.out, 'file');
  writeFileSync(folder, '');
  const outcome = present(await pool.run(each, signal));
  expect(withSnapshot(failureKeeper(folder)(outcome))).toEqual(mentioning(folder, '--regressions'));

  const notices: string[] = [];
  const file = join(folder, 'kept.json');
  const failure = { ...known, signature: outcome.verdict.cause };
  saveCounts({ name, file, failure }, [replayOf(outcome)], notice => notices.push(notice));
  expect(notices).toEqual([mentioning(file)]);
  expect(resultLine({ ...each, name, file, failure }, [replayOf(outcome)])).toContain('still failing');
});

test('a finding that is quarantined, so that its runs pass, is not fixed', async () => {
  using workplace = new Workplace();
  const quarantine = join(workplace.out, 'known.yaml');
  const entry = {
    system: 'memory',
    nemesis: 'none',
    reason: 'known',
    issue: 'https://example.org/1',
    owner: 'me',
    expires: '2999-01-01',
  };
  const store = Object.assign(new MemoryStore(), { bug: 'diverges' });
  const failure = { ...known, signature: 'not-converged:rw-kv' };
  writeFileSync(quarantine, JSON.stringify([{ ...entry, signature: failure.signature }]));
  const { planned } = await store.planned({ quarantine });
  await using pool = new Pool({ out: workplace.out, signal, jobs: 1, meter: meterOf() });
  const outcome = present(await pool.run({ name: 'kept', planned, expect: null, sameHistoryAs: null }, signal));
  const file = keepPlan(workplace.out, { ...planned.plan, failure });
  saveCounts({ name, file, failure }, [replayOf(outcome)], expect.unreachable);
  expect([outcome.got, loadPlan({ plan: file }).failure]).toEqual(['pass', { ...failure, failed: 19, runs: 21 }]);
  // Another finding may fail the same run.
  expect(shows({ ...outcome, got: 'fail' }, failure.signature)).toBe(true);
  expect(shows({ ...outcome, got: 'vacuous' }, failure.signature)).toBe(true);
});

test('plans that fail run first, then quick ones, then old ones', async () => {
  using workplace = new Workplace();
  const keep = (title: string, timeLimit: string, over: Partial<KnownFailure> = {}) =>
    keepPlan(workplace.out, { ...makePlan({ timeLimit }), failure: { ...known, title, signature: title, ...over } });
  keep('a fixed', '1s', { clean: 2 });
  keep('b slow', '9s');
  keep('c young', '2s', { foundOn: '2026-02-01' });
  keep('d old', '2s');
  const titles = (await loadRegressions(workplace.out)).obligations.map(({ subject, runs }) => `${subject} ${runs}`);
  expect(titles).toEqual(['d old 2', 'c young 2', 'b slow 2', 'a fixed 1']);

  writeFileSync(join(workplace.out, 'plain.json'), JSON.stringify(makePlan({})));
  await expect(loadRegressions(workplace.out)).rejects.toThrow(
    expect.objectContaining({ code: 'MALFORMED_PLAN', message: expect.stringMatching(/finding/) }),
  );
});

test('a kept plan does not name the folder of this checkout', () => {
  using workplace = new Workplace();
  const plan = { ...makePlan({ bin: join(process.cwd(), 'node.py') }), failure: known };
  const file = keepPlan(workplace.out, plan);
  expect(readFileSync(file, 'utf8')).not.toContain(process.cwd());
  expect(loadPlan({ plan: file })).toEqual(plan);
});

const ended = (verdict, more = {}) => ({
  role: 'regression',
  result: { name, verdict, title: 'No read' },
  planned: [],
  violations: [],
  ...more,
});
const showing = (signature, status, bug?) => ({ violations: [{ signature, status, bug }] });

test.each([
  ['not retried, because its plan came to no result: No read', 2, [ended('vacuous'), ended('error')]],
  ['not retried, because its plan came to no result: idle', 1, [ended('pass', { planned: [{ error: 'idle' }] })]],
  ['not retried, because its plan showed another bug', 1, [ended('pass', showing('a:b', 'quarantined', 'other'))]],
  ['fixed, after 2 clean replays', 1, [ended('pass', showing('a:b', 'quarantined'))]],
  ['fixed, after 3 clean replays', 2, [ended('vacuous'), ended('pass')]],
  ['still failing', 0, [ended('vacuous', showing(known.signature, 'quarantined'))]],
  ['regressed', 2, [ended('fail', showing(known.signature, 'violated'))]],
])('a plan is called "%s"', async (words, clean, runs) => {
  const { planned } = await new MemoryStore().planned();
  const regression = { name, file: 'kept.json', planned, failure: { ...known, clean } };
  expect(resultLine(regression, runs)).toBe(`kept.json: Lost on memory: ${words}`);
});
