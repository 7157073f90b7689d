import { describe, expect, test } from 'vitest';
import { echo } from '../../src/workloads/echo/checker.ts';
import { uniqueIds } from '../../src/workloads/unique-ids/checker.ts';
import { textsIn } from '../checked-text.ts';
import { Story } from '../checker/story.ts';
import { explanations, shortVerdict, verdictOf } from '../checker/verdicts.ts';

describe('unique ids', () => {
  const generated = (...ids: readonly unknown[]) => {
    const story = new Story('unique-ids');
    for (const [index, output] of ids.entries()) story.run(`n${(index % 3) + 1}`, 'generate', { output });
    return story.history();
  };

  test('different ids are valid; 1 and "1" are different', () => {
    const result = verdictOf(uniqueIds, generated(1, '1', [1], { a: 1 }));
    expect(result).toMatchObject({ validity: 'valid' });
    expect(result.summary).toMatchInlineSnapshot(`"4 ids, all different"`);
  });

  test('a duplicate is reported with both operations', () => {
    const result = verdictOf(uniqueIds, generated('a', 'b', 'c', 'a'));
    expect(result).toMatchObject({
      validity: 'invalid',
      anomalies: [{ kind: 'duplicate-id', signature: 'unique-ids:duplicate-id', operations: [0, 3] }],
    });
    expect(textsIn(result, 'summary', 'explanation')).toMatchInlineSnapshot(`
      [
        "1 duplicate id",
        "The id "a" was generated twice: by n1 (#0) and by n1 (#3), the second time by the same node.",
      ]
    `);
  });

  test('the same object with its members in another order is the same id', () => {
    expect(
      explanations(uniqueIds, generated({ a: 1, b: 2 }, { b: 2, a: 1 }), {
        anomalies: [{ kind: 'duplicate-id', operations: [0, 1] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "The id {"a":1,"b":2} was generated twice: by n1 (#0) and by n2 (#1).",
      ]
    `);
  });

  test('an answer without an id is reported, an unknown outcome is not', () => {
    const story = new Story('unique-ids').run('n1', 'generate', { output: null }).run('n1', 'generate', { output: 1 });
    story.run('n2', 'generate', { outcome: 'info' });
    expect(
      explanations(uniqueIds, story.history(), { anomalies: [{ kind: 'malformed-answer', operations: [0] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#0) responded to generate without an id.",
      ]
    `);
  });

  test('without ids the result is unknown', () => {
    expect(shortVerdict(uniqueIds, new Story('unique-ids').history())).toBe('unknown no-data');
  });
});

describe('echo', () => {
  test('answers that repeat the request are valid', () => {
    const story = new Story('echo').run('n1', 'echo', { input: { a: [1], b: 2 }, output: { b: 2, a: [1] } });
    const result = verdictOf(echo, story.history());
    expect(result).toMatchObject({ validity: 'valid' });
    expect(result.summary).toMatchInlineSnapshot(`"1 response, each the value that was sent"`);
  });

  test('any other answer is reported', () => {
    const story = new Story('echo')
      .run('n1', 'echo', { input: 'hello', output: 'hallo' })
      .run('n2', 'echo', { input: 'hello' })
      .run('n3', 'echo', { input: 'hello', outcome: 'info' });
    expect(
      explanations(echo, story.history(), {
        anomalies: [
          { kind: 'wrong-echo', operations: [0] },
          { kind: 'wrong-echo', operations: [1] },
        ],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#0) was sent "hello" to echo and returned "hallo".",
        "n2 (#1) was sent "hello" to echo and returned nothing.",
      ]
    `);
  });

  test('without answers the result is unknown', () => {
    expect(shortVerdict(echo, new Story('echo').run('n1', 'echo', { input: 1, outcome: 'info' }).history())).toBe(
      'unknown no-data',
    );
  });
});
