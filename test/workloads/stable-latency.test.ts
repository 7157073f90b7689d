import { expect, test } from 'vitest';
import { stableLatency } from '../../src/workloads/g-set/stable-latency.ts';
import { withFields } from '../checked-text.ts';
import { Story } from '../checker/story.ts';
import { verdictOf } from '../checker/verdicts.ts';

test('an element is stable at the last read that lacks it; the time counts from the first proof that it exists', () => {
  const story = new Story('broadcast').run('n1', 'broadcast', { input: 'a' });
  story
    .run('n2', 'read', { output: [] })
    .run('n1', 'read', { output: ['a'] })
    .run('n2', 'read', { output: [] });
  story.run('n3', 'broadcast', { input: 'b', outcome: 'open' }).run('n3', 'read', { output: ['a', 'b'] });
  story.run('n3', 'broadcast', { input: 'lost' });
  story.run('n1', 'read', { output: ['a', 'b'] }).run('n2', 'read', { output: ['b', 'a'] });
  const result = verdictOf(stableLatency, story.history());
  expect(result).toEqual({
    checker: 'stable-latency',
    validity: 'valid',
    isMeasure: true,
    summary: expect.any(String),
    stats: { elements: 2, p50Ms: 500, p95Ms: 500, p99Ms: 500, maxMs: 500 },
  });
  expect(result.summary).toMatchInlineSnapshot(
    `"2 elements seen everywhere after p50 0.500 s, p95 0.500 s, p99 0.500 s, max 0.500 s"`,
  );
});

test('an element is seen everywhere only if the last read of each node has it', () => {
  const story = new Story('g-set').run('n1', 'add', { input: 1 }).run('n1', 'add', { input: 2 });
  story.run('n1', 'read', { output: [1] }).run('n2', 'read', { output: [1, 2] });
  expect(withFields(verdictOf(stableLatency, story.history()), { validity: 'valid' }).summary).toMatchInlineSnapshot(
    `"1 element seen on the nodes that responded after p50 0.000 s, p95 0.000 s, p99 0.000 s, max 0.000 s"`,
  );
  story.run('n3', 'read', { output: [1, 2] });
  expect(withFields(verdictOf(stableLatency, story.history()), { validity: 'valid' }).summary).toMatchInlineSnapshot(
    `"1 element seen everywhere after p50 0.000 s, p95 0.000 s, p99 0.000 s, max 0.000 s"`,
  );
});

test('without reads there is nothing to measure', () => {
  const { summary } = verdictOf(stableLatency, new Story('g-set').run('n1', 'add', { input: 1 }).history());
  expect(summary).toMatchInlineSnapshot(`"no element was seen everywhere"`);
});
