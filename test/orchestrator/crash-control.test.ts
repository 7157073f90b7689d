import { expect, test } from 'vitest';
import { planRun } from '../../src/index.ts';
import { crashControl } from '../../src/orchestrator/crash-control.ts';
import { runDirectory } from '../../src/run/run-directory.ts';

const facts = { errors: [], skipped: [], interrupted: false, crashed: 'n1 exited with code 2' };
const fault = { id: 1, beginMs: 0, endMs: 100, target: 'one' };
const kill = { ...fault, kind: 'kill', parameters: {} };
const hold = { ...fault, id: 2, kind: 'hold', parameters: { function: 'f', holdMs: 50 } };
const idleHold = { ...hold, parameters: { function: 'f', holdMs: 0 } };

async function decide(schedule, results: readonly (boolean | null)[]) {
  const planned = await planRun({ system: 'etcd' });
  const tried: unknown[] = [];
  const control = crashControl(
    { ...planned, plan: { ...planned.plan, schedule } },
    async each => results[tried.push(each) - 1],
  );
  const directory = runDirectory('/nowhere');
  const [decided] = await Promise.all([control(facts, directory), control(facts, directory)]);
  return { tried, isCrash: decided.crashed !== null, doubts: decided.doubts?.length ?? 0 };
}

test.each([
  { results: [false], isCrash: true },
  { results: [true, true], isCrash: true },
  { results: [true, false], isCrash: false },
  { results: [true, null], isCrash: false },
  { results: [null], isCrash: false },
])('with controls that end as $results, the crash counts: $isCrash', async ({ results, isCrash }) => {
  const tried = [[kill, idleHold], [kill]].slice(0, results.length);
  expect(await decide([kill, hold], results)).toEqual({ tried, isCrash, doubts: isCrash ? 0 : 1 });
});

test('a crash without instruments needs no control', async () => {
  expect(await decide([kill], [])).toEqual({ tried: [], isCrash: true, doubts: 0 });
});
