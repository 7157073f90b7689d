import { describe, expect, test } from 'vitest';
import { casCounter } from '../../src/workloads/cas-counter/checker.ts';
import { thrownWith } from '../checked-text.ts';
import { Story } from '../checker/story.ts';
import { explanations, shortVerdict, verdictOf } from '../checker/verdicts.ts';

/** On n1, n2, n3, n1 and so on. `lost` stands for one of unknown outcome. */
function increments(...numbers: readonly unknown[]): Story {
  const story = new Story('cas-counter');
  for (const [index, output] of numbers.entries())
    story.run(`n${(index % 3) + 1}`, 'increment', output === 'lost' ? { outcome: 'info' } : { output });
  return story;
}

describe('cas-counter', () => {
  test('numbers that grow are valid, also with gaps that increments of unknown outcome explain', () => {
    const result = verdictOf(casCounter, increments(1, 2, 'lost', 4).run('n1', 'read', { output: 4 }).history());
    expect(result).toMatchObject({ validity: 'valid' });
    expect(result.summary).toMatchInlineSnapshot(`"3 increments, each with a greater number than all before"`);
  });

  test('a number that two clients got is a lost increment', () => {
    expect(
      explanations(casCounter, increments(1, 2, 2).history(), {
        anomalies: [{ kind: 'lost-increment', operations: [1, 2] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "Two increments returned 2: by n2 (#1) and by n3 (#2). The counter has grown by one, and not by two.",
      ]
    `);
  });

  test('so is a number that is smaller than one that was returned before; a final read that is smaller is an old number', () => {
    const story = increments('lost', 'lost', 'lost', 1, 5, 2).phase('final-reads').run('n1', 'read', { output: 4 });
    expect(
      explanations(casCounter, story.history(), {
        anomalies: [
          { kind: 'lost-increment', operations: [4, 5] },
          { kind: 'old-number', operations: [4, 6] },
        ],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n3 (#5) responded to increment with 2, although an increment had returned 5 before that request: by n2 (#4).",
        "n1 (#6) responded to read with 4, although an increment had returned 5 before that request: by n2 (#4).",
      ]
    `);
  });

  test('a number that only a read has shown must not be given again, nor be gone in the end', () => {
    const seen = () => increments(1).run('n2', 'increment', { outcome: 'info' }).run('n3', 'read', { output: 2 });
    const again = seen().run('n1', 'increment', { output: 2 });
    const gone = seen().phase('final-reads').run('n1', 'read', { output: 1 });
    expect(
      [again, gone].flatMap(story =>
        explanations(casCounter, story.history(), { anomalies: [{ operations: expect.arrayContaining([2, 3]) }] }),
      ),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#3) responded to increment with 2, although a read had returned 2 before that request: by n3 (#2).",
        "n1 (#3) responded to read with 1, although a read had returned 2 before that request: by n3 (#2).",
      ]
    `);
  });

  test('an earlier read may be stale, and increments at the same time may return in any order', () => {
    const story = increments(1, 2).run('n1', 'read', { output: 1 });
    const slow = story.begin('n1', 'increment');
    story.run('n2', 'increment', { output: 4 }).end(slow, { output: 3 });
    expect(shortVerdict(casCounter, story.history())).toBe('old-number');
  });

  test('a number is too great when fewer increments can have taken effect', () => {
    const story = increments(1).run('n1', 'increment', { outcome: 'fail' }).run('n2', 'read', { output: 2 });
    expect(
      explanations(casCounter, story.run('n3', 'increment', { output: 9 }).history(), {
        anomalies: [
          { kind: 'excess-number', operations: [2] },
          { kind: 'excess-number', operations: [3] },
        ],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n2 (#2) responded to read with 2, although the counter begins at 0, and only 1 increment can have taken effect by then.",
        "n3 (#3) responded to increment with 9, although the counter begins at 0, and only 2 increments can have taken effect by then.",
      ]
    `);
    expect(
      thrownWith(
        () => shortVerdict(casCounter, increments().run('n1', 'increment', { input: 5, output: 5 }).history()),
        { code: 'UNSUPPORTED_OPERATION' },
      ).message,
    ).toMatchInlineSnapshot(`"the counter was incremented by 5 (#0), not by one"`);
  });

  test('an answer without a number is reported, and without increments the result is unknown', () => {
    expect(shortVerdict(casCounter, increments(1, null).history())).toBe('malformed-answer');
    expect(shortVerdict(casCounter, increments().run('n1', 'read', { output: 0 }).history())).toBe('unknown no-data');
  });
});

test('an increment returns a whole number from 1 on, and a read one from 0 on', () => {
  expect(
    explanations(casCounter, increments(0, 1).history(), {
      anomalies: [{ kind: 'malformed-answer', operations: [0] }],
    }),
  ).toMatchInlineSnapshot(`
    [
      "n1 (#0) responded to increment with 0, which is not an integer of at least 1: the counter starts at 0, and an increment returns the new value.",
    ]
  `);
  const stories = [increments(-5), increments(1, 1.5), increments().run('n1', 'read', { output: -1 })];
  for (const story of stories) expect(shortVerdict(casCounter, story.history())).toBe('malformed-answer');
});

test.each([
  [[1], [0, 0, 0], '1 lost increment'],
  [[1, 2, 3, 4, 5, 6, 7, 8, 9, 10], [0, 0, 0], '10 lost increments'],
  [[1, 1, 2, 2, 3], [1, 1, 1], '4 lost increments'],
  [[1, 2, 3], [0, 2, 1], '1 lost increment'],
  [[1, 2], [0, 2, 1], '2 old numbers'],
])('each increment is counted once, however many replicas lack it: %j, and in the end %j', (numbers, ends, summary) => {
  const story = increments(...numbers).phase('final-reads');
  for (const [index, output] of ends.entries()) story.run(`n${index + 1}`, 'read', { output });
  expect(verdictOf(casCounter, story.history()).summary).toBe(summary);
});
