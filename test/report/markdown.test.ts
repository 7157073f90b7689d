/**
 * The summary of a run for issues and CI jobs.
 */
import { expect, test } from 'vitest';
import { makePlan } from '../../src/config/plan/plan.ts';
import type { RunFacts } from '../../src/run/facts.ts';
import { reportOfStory, staleRead } from '../page/reports.ts';

test('the summary has the same facts as the terminal', () => {
  expect(reportOfStory(staleRead).data.markdown).toMatchInlineSnapshot(`
    "## FAIL: Stale reads or lost writes

    toy with stale-read, lin-kv, seed 7

    n3 returned 1 for key x at 2.110 s.
    n1 had already acknowledged write 2 on key x at 2.040 s.
    When the read began, 1 had been out of date for 0.060 s: it was replaced during fault \\#1 (partition n1).
    The history does not show whether what was missing was lost or only delayed.

    \`\`\`text
    expected: 2 (write 2 #1, acknowledged at 2.040 s)
    got:      1 (#3 on n3)

    process 0 on n1  ├ #0 write 1 ┤ ├ #1 write 2 ┤
    process 2 on n3                                ├ #3 read -> 1 ┤

    longest valid order of the counterexample, from any state:
      #0 write 1     the value is 1
      #1 write 2     the value is 2
    ✗ #3 read -> 1   invalid: the value is 2
    \`\`\`

    - ℹ️ **availability**: 100.0 % of 4 operations; throughput: 1.9 ok/s; longest outage: 1.020 s
    - ❌ **linearizable**: 1 of 1 key is not linearizable

    Rerun:

    \`\`\`text
    ordeal run --plan .ordeal/latest/plan.json
    \`\`\`
    "
  `);
});

test('a node that died is named, with the lines of its log and before the results, whether or not something else was found', () => {
  const facts: RunFacts = { errors: [], crashed: 'n2 died:\n  line 9\nboom', interrupted: false, skipped: [] };
  const run = { plan: makePlan({}), facts, host: {}, environment: null };
  expect(reportOfStory(staleRead, { run }).data.markdown).toContain(
    '⚠️ n2 died:\n\n```text\n  line 9\nboom\n```\n\n- ℹ️',
  );
});

test('foreign text cannot start markup, an element or a new line', () => {
  const { markdown } = reportOfStory(staleRead, {
    title: '# <img src=x onerror=alert(1)>\n- [x](javascript:1) `|',
  }).data;
  expect(markdown.split('\n')[2]).toBe('\\# \\<img src=x onerror=alert(1)> - \\[x\\](javascript:1) \\`\\|');
});

test('a fence is longer than any fence in its text', () => {
  const { markdown } = reportOfStory(staleRead, { reproduce: 'ordeal run --seed "```` ```"' }).data;
  expect(markdown).toContain('`````text\nordeal run --seed "```` ```"\n`````');
});
