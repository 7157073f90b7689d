import { describe, expect, test } from 'vitest';
import { saga } from '../../src/workloads/saga/checker.ts';
import { thrownWith, withFields } from '../checked-text.ts';
import { Story } from '../checker/story.ts';
import { explanations, shortVerdict, verdictOf } from '../checker/verdicts.ts';

/** Saga 1 is started and acknowledged; in the end, the services give these answers. */
const ending = (...answers: readonly unknown[]) => {
  const story = new Story('saga', ['n1', 'n2']).run('n1', 'start', { input: 1 }).phase('final-reads');
  for (const [at, output] of answers.entries()) story.run(`n${at + 1}`, 'read', { output });
  return story.history();
};

describe('saga', () => {
  test('a saga is done by all services, or undone', () => {
    for (const answers of [
      [[1], [1]],
      [[-1], [-1]],
      [[-1], []],
    ]) {
      expect(shortVerdict(saga, ending(...answers)), JSON.stringify(answers)).toBe('valid');
    }
    expect(withFields(verdictOf(saga, ending([1], [1])), { validity: 'valid' }).summary).toMatchInlineSnapshot(
      `"1 saga, each of them done by all services or by none"`,
    );
  });

  test('it must not end half done, whoever was told of it', () => {
    expect(
      explanations(saga, ending([1], []), { anomalies: [{ kind: 'half-done-saga', operations: [0, 1, 2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "In the end, n1 (#1) has executed saga 1, and n2 (#2) has not.",
      ]
    `);
    expect(
      explanations(saga, ending([1], [-1]), { anomalies: [{ kind: 'half-done-saga', operations: [0, 1, 2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "In the end, n1 (#1) has executed saga 1, and n2 (#2) has undone it.",
      ]
    `);
    const unknown = new Story('saga', ['n1', 'n2']).run('n1', 'start', { input: 1, outcome: 'info' });
    unknown
      .phase('final-reads')
      .run('n1', 'read', { output: [1] })
      .run('n2', 'read', { output: [] });
    expect(
      explanations(saga, unknown.history(), { anomalies: [{ kind: 'half-done-saga', operations: [0, 1, 2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "In the end, n1 (#1) has executed saga 1, and n2 (#2) has not.",
      ]
    `);
  });

  test('a step that is listed as done and as undone is undone', () => {
    expect([ending([-1, 1], [-1]), ending([-1, 1], [1])].map(each => shortVerdict(saga, each))).toEqual([
      'valid',
      'half-done-saga',
    ]);
  });

  test('a step must not be carried out or undone twice', () => {
    expect(
      explanations(saga, ending([1], [1, 1]), { anomalies: [{ kind: 'repeated-step', operations: [0, 2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n2 (#2) says that it executed its step 2 times for saga 1.",
      ]
    `);
    expect(
      explanations(saga, ending([-1, -1], [-1]), { anomalies: [{ kind: 'repeated-step', operations: [0, 1] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#1) says that it undid its step 2 times for saga 1.",
      ]
    `);
    const refused = new Story('saga', ['n1']).run('n1', 'start', { input: 1, outcome: 'fail' });
    refused.phase('final-reads').run('n1', 'read', { output: [-1, -1] });
    expect(
      explanations(saga, refused.history(), { anomalies: [{ kind: 'repeated-step', operations: [0, 1] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#1) says that it undid its step 2 times for saga 1.",
      ]
    `);
  });

  test('an acknowledged saga is lost when no service knows it; one without an answer may be', () => {
    expect(
      explanations(saga, ending([], []), { anomalies: [{ kind: 'lost-saga', operations: [0, 1, 2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "start 1 (#0) was acknowledged by n1 at 0.100 s, but in the end no service has executed or undone it: not n1 (#1) and n2 (#2).",
      ]
    `);
    const unknown = new Story('saga', ['n1']).run('n1', 'start', { input: 1, outcome: 'info' });
    expect(shortVerdict(saga, unknown.phase('final-reads').run('n1', 'read', { output: [] }).history())).toBe(
      'unknown no-data',
    );
  });

  test('a service may list as undone what it has refused', () => {
    const story = new Story('saga', ['n1']).run('n1', 'start', { input: 1, outcome: 'fail', error: 'status 409' });
    story
      .run('n1', 'start', { input: 2 })
      .phase('final-reads')
      .run('n1', 'read', { output: [-1, 2] });
    expect(shortVerdict(saga, story.history())).toBe('valid');
  });

  test('what was refused or never started must not be carried out', () => {
    const story = new Story('saga', ['n1']).run('n1', 'start', { input: 1, outcome: 'fail', error: 'status 503' });
    expect(
      explanations(
        saga,
        story
          .phase('final-reads')
          .run('n1', 'read', { output: [1, 2] })
          .history(),
        {
          anomalies: [
            { kind: 'phantom-saga', operations: [1] },
            { kind: 'phantom-saga', operations: [1, 0] },
          ],
        },
      ),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#1) lists a step of saga 2, which was never started.",
        "n1 (#1) lists a step of saga 1, but start 1 (#0) failed (status 503): it certainly did not take effect.",
      ]
    `);
  });

  test('without the answer of every service nobody knows how the sagas ended', () => {
    expect(explanations(saga, ending([]), { validity: 'unknown', reason: 'no-data' })).toMatchInlineSnapshot(`
      [
        "n2 never responded to a final read, so it is not known how the sagas ended",
      ]
    `);
    expect(
      explanations(saga, ending([1], 'none'), { anomalies: [{ kind: 'malformed-answer', operations: [2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n2 (#2) responded to a read with "none", which is not a list of numbers.",
      ]
    `);
  });
});

test('without phases, the last read of each service is final, if it began after the last start', () => {
  const told = (first: readonly number[], second: readonly number[]) =>
    new Story('saga')
      .run('n1', 'start', { input: 1 })
      .run('n1', 'read', { output: first })
      .run('n2', 'read', { output: second });
  expect([told([1], [1]), told([1], [])].map(story => shortVerdict(saga, story.foreign()))).toEqual([
    'valid',
    'half-done-saga',
  ]);
  expect(
    explanations(saga, told([1], []).run('n1', 'start', { input: 2 }).foreign(), {
      validity: 'unknown',
      reason: 'no-data',
    }),
  ).toMatchInlineSnapshot(`
    [
      "no service responded to a final read, so it is not known how the sagas ended; end the history with a read of each service that begins after the last change",
    ]
  `);
});

test.each([0, -1, 'a'])('saga %j is refused, for its step could not be told from its undoing', input => {
  expect(
    thrownWith(() => shortVerdict(saga, new Story('saga').run('n1', 'start', { input }).history()), {
      code: 'UNSUPPORTED_OPERATION',
    }).message,
  ).toMatchSnapshot();
});
