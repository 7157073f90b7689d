/** What the comparison of two versions reports, and what it excuses. */
import { expect, test } from 'vitest';
import { applyCorrections } from './corrections.mjs';
import { differencesBetween } from './differences.mjs';

test.each([
  [{ exit: 0, cause: 'a' }, { exit: 1, cause: 'b' }, ['exit 0 -> 1']],
  [{ exit: 1, cause: 'a' }, { exit: 1, cause: 'b' }, ['cause "a" -> "b"']],
  [{ rows: [{ key: null }] }, { rows: [{}] }, ['rows.key null -> missing']],
  [{ rows: [1] }, { rows: [1, 2] }, ['rows.length 1 -> 2']],
  [{ compiles: true }, undefined, ['object -> missing']],
  [{ exit: 0 }, { exit: 0, added: 1 }, []],
])('%j and %j differ in %j', (before, now, changes) => {
  expect(differencesBetween({ case: before }, { case: now }).map(({ change }) => change)).toEqual(changes);
});

const released = '## 1.0.0\n- Queues that lose a message fail\n';
const current = `## Unreleased\n- Banks that lose an account fail\n${released}`;
const difference = { name: 'histories/bank/shorter', change: 'exit 0 -> 1' };
const entry = { changelog: 'Banks that lose an account', cases: 'histories/bank/*', change: 'exit 0 -> 1', count: 1 };
const unexcused = 'histories/bank/shorter: exit 0 -> 1';

test('an entry excuses only its own cases and changes', () => {
  const others = [
    { ...difference, name: 'histories/queue/shorter' },
    { ...difference, change: 'exit 0 -> 64' },
  ];
  expect(applyCorrections([difference, ...others], { entries: [entry], changelogs: [released, current] })).toEqual([
    'histories/queue/shorter: exit 0 -> 1',
    'histories/bank/shorter: exit 0 -> 64',
  ]);
});

test.each([
  [{ changelog: 'Queues that lose a message' }, current, 'must quote'],
  [{ changelog: 'Queues that lose a message' }, released, 'must quote'],
  [{ changelog: 'Banks' }, current, 'must quote'],
  [{ cases: 'histories/*' }, current, 'must name'],
  [{ cases: 'histories/lock/*' }, current, 'excuses nothing'],
  [{ change: ['exit 0 -> 1', 'exit 0 -> 2'] }, current, 'excuses nothing'],
  [{ count: 2 }, current, 'matches 1 cases'],
])('an entry with %j fails', (fields, changelog, problem) => {
  const options = { entries: [{ ...entry, ...fields }], changelogs: [released, changelog] };
  expect(applyCorrections([difference], options)).toEqual([expect.stringContaining(problem), unexcused]);
});
