import { describe, expect, test } from 'vitest';
import { kafka } from '../../src/workloads/kafka/checker.ts';
import { textsIn, thrownWith } from '../checked-text.ts';
import { Story, type Told } from '../checker/story.ts';
import { explanations, shortVerdict, verdictOf } from '../checker/verdicts.ts';

type Entries = readonly (readonly [number, unknown])[];

class Logs extends Story {
  constructor() {
    super('kafka');
  }

  send(message: unknown, offset: number | null, told: Told & { readonly node?: string } = {}): this {
    const end = offset === null ? { outcome: 'info' as const } : { output: offset };
    return this.run(told.node ?? 'n1', 'send', { key: 'a', input: message, ...end, ...told });
  }

  poll(node: string, start: number, entries: Entries): this {
    return this.run(node, 'poll', { input: { a: start }, output: { a: entries } });
  }

  /** Ends with a complete final poll. */
  holding(output: Record<string, Entries> = { a: three }) {
    const input = Object.fromEntries(Object.keys(output).map(key => [key, 0]));
    return this.phase('final-reads').run('n1', 'poll', { input, output }).ofNodesAsked();
  }

  commit(offset: number, told: Told & { readonly node?: string } = {}): this {
    return this.run(told.node ?? 'n1', 'commit_offsets', { input: { a: offset }, ...told });
  }

  list(node: string, offset: number | null): this {
    const output = offset === null ? {} : { a: offset };
    return this.run(node, 'list_committed_offsets', { input: ['a'], output });
  }
}

/** Three messages in a sparse log. */
const threeSent = () => new Logs().send('x', 0).send('y', 4, { node: 'n2' }).send('z', 5);
const three: Entries = [
  [0, 'x'],
  [4, 'y'],
  [5, 'z'],
];

describe('a correct log', () => {
  test('is valid', () => {
    const logs = threeSent()
      .poll('n1', 0, three)
      .phase('final-reads')
      .run('n2', 'poll', { input: { a: 0 }, output: { a: three } });
    const result = verdictOf(kafka, logs.ofNodesAsked());
    expect(result).toEqual({
      checker: 'kafka',
      validity: 'valid',
      summary: expect.any(String),
      stats: { logs: 1, sends: 3, polls: 2, commits: 0 },
    });
    expect(result.summary).toMatchInlineSnapshot(`"3 acknowledged messages in 1 log, none lost or moved in 2 polls"`);
  });

  test('may lag, may leave out a log without news, may use offsets sparsely, and may start in between', () => {
    const logs = threeSent()
      .poll('n1', 0, [])
      .poll('n2', 0, [[0, 'x']])
      .poll('n3', 1, three.slice(1))
      .poll('n3', 9, []);
    logs.run('n1', 'poll', { input: { a: 0, b: 0 }, output: {} });
    expect(shortVerdict(kafka, logs.holding())).toBe('valid');
  });

  test('may hold or not hold a message of unknown outcome', () => {
    for (const entries of [[], [[3, 'x']]] as const) {
      expect(shortVerdict(kafka, new Logs().send('x', null).poll('n1', 0, entries).ofNodesAsked())).toBe(
        'unknown no-data',
      );
    }
  });

  test('without an answered poll the result is unknown', () => {
    expect(
      explanations(kafka, threeSent().history(), { validity: 'unknown', reason: 'no-data' }),
    ).toMatchInlineSnapshot(`
      [
        "no poll succeeded, so the contents of the logs are unknown",
      ]
    `);
  });
});

describe('messages that are missing', () => {
  test('lost-write: a poll went past an acknowledged offset, and no poll ever returned it', () => {
    const logs = threeSent().poll('n2', 0, [three[0] as [number, string], three[2] as [number, string]]);
    const result = verdictOf(kafka, logs.history());
    expect(result).toMatchObject({
      validity: 'invalid',
      anomalies: [{ kind: 'lost-write', key: 'a', signature: 'kafka:lost-write', operations: [1, 3, 2] }],
    });
    expect(textsIn(result, 'summary', 'explanation')).toMatchInlineSnapshot(`
      [
        "1 lost write",
        "send "y" on key a (#1) was acknowledged by n2 at 0.300 s with offset 4. n2 (#3) was polled for the log a from offset 0 and returned messages up to 5, without 4; no poll ever returned it.",
      ]
    `);
  });

  test('skipped-message: another poll returned it', () => {
    const logs = threeSent()
      .poll('n1', 0, three)
      .poll('n2', 0, [three[0] as [number, string], three[2] as [number, string]]);
    expect(
      explanations(kafka, logs.history(), { anomalies: [{ kind: 'skipped-message', operations: [1, 3, 4, 2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "The log a holds "y" at offset 4: so n2 (#1), and n1 (#3) returned it. n2 (#4) was polled for the log a from offset 0 and returned messages up to 5, but skipped it.",
      ]
    `);
  });

  test('skipped-message: a log may not grow where a consumer has read past', () => {
    const logs = new Logs()
      .send('z', 5)
      .poll('n2', 0, [[5, 'z']])
      .send('y', 4, { node: 'n2' })
      .poll('n2', 4, three.slice(1));
    expect(
      explanations(kafka, logs.history(), { anomalies: [{ kind: 'skipped-message', operations: [2, 3, 1, 0] }] }),
    ).toMatchInlineSnapshot(`
      [
        "The log a holds "y" at offset 4: so n2 (#2), and n2 (#3) returned it. n2 (#1) was polled for the log a from offset 0 and returned messages up to 5, but skipped it. A consumer never returns to an offset that it has read past, so a log may only grow at its end.",
      ]
    `);
  });

  test('a poll that starts after the offset, or ends before it, has skipped nothing', () => {
    const logs = threeSent()
      .poll('n1', 5, [[5, 'z']])
      .poll('n2', 0, [[0, 'x']])
      .poll('n3', 4, three.slice(1));
    expect(shortVerdict(kafka, logs.holding())).toBe('valid');
  });

  test('unseen-message: every final poll ends before it', () => {
    const logs = threeSent().poll('n1', 4, three.slice(1)).phase('final-reads');
    logs.poll('n1', 0, three.slice(0, 2)).poll('n1', 5, []).poll('n2', 5, []);
    expect(
      explanations(kafka, logs.history(), { anomalies: [{ kind: 'unseen-message', operations: [2, 5, 6] }] }),
    ).toMatchInlineSnapshot(`
      [
        "send "z" on key a (#2) was acknowledged by n1 at 0.500 s with offset 5, but in the end it is missing from the log a: n1 (#5) has nothing from offset 5 on and n2 (#6) has nothing from offset 5 on. n1 (#3) had returned "z".",
      ]
    `);
  });

  test('only the last final poll of each node counts, and each must have every message', () => {
    const logs = threeSent().phase('final-reads').poll('n1', 0, three.slice(0, 2)).poll('n1', 5, []).poll('n2', 5, []);
    expect(shortVerdict(kafka, logs.ofNodesAsked())).toBe('unseen-message');
    expect(shortVerdict(kafka, logs.poll('n2', 0, three).ofNodesAsked())).toBe('unreplicated-message');
    expect(shortVerdict(kafka, logs.poll('n1', 0, three).ofNodesAsked())).toBe('valid');
  });

  test('a final poll that began before the acknowledgement, or after the offset, proves nothing', () => {
    const late = new Logs().phase('final-reads');
    const send = late.begin('n1', 'send', { key: 'a', input: 'x' });
    const poll = late.begin('n2', 'poll', { input: { a: 0 } });
    expect(
      shortVerdict(
        kafka,
        late
          .end(send, { output: 0 })
          .end(poll, { output: {} })
          .history({ nodes: ['n2'] }),
      ),
    ).toBe('valid');
    const behind = threeSent().phase('final-reads').poll('n1', 6, []);
    expect(shortVerdict(kafka, behind.ofNodesAsked())).toBe('unknown no-data');
  });

  test('a store may limit the size of its answers, so only an empty one shows the end', () => {
    const cut = () => threeSent().phase('final-reads').poll('n1', 0, three.slice(0, 2));
    expect(explanations(kafka, cut().history(), { validity: 'unknown', reason: 'no-data' })).toMatchInlineSnapshot(`
      [
        "the final polls end before 1 acknowledged message, but were not continued until one was empty, so a loss is not certain",
      ]
    `);
    expect(shortVerdict(kafka, cut().poll('n1', 5, three.slice(2)).poll('n1', 6, []).ofNodesAsked())).toBe('valid');
    expect(shortVerdict(kafka, cut().poll('n1', 5, []).ofNodesAsked())).toBe('unseen-message');
  });

  test('a limited answer casts no doubt on a message that a final poll has returned, but an empty one does', () => {
    const read = () => threeSent().phase('final-reads').poll('n1', 0, three).poll('n1', 0, three.slice(0, 2));
    expect(shortVerdict(kafka, read().poll('n1', 6, []).ofNodesAsked())).toBe('valid');
    expect(shortVerdict(kafka, read().poll('n1', 5, []).ofNodesAsked())).toBe('unseen-message');
    const missedSince = read().poll('n1', 5, []).poll('n1', 0, three.slice(0, 2));
    expect(shortVerdict(kafka, missedSince.ofNodesAsked())).toBe('unknown no-data');
  });

  test('the limit may be for all logs together', () => {
    const logs = threeSent().run('n1', 'send', { key: 'b', input: 'w', output: 0 }).phase('final-reads');
    logs.run('n1', 'poll', { input: { a: 0, b: 0 }, output: { a: three, b: [] } });
    expect(shortVerdict(kafka, logs.ofNodesAsked())).toBe('unknown no-data');
  });
});

describe('offsets', () => {
  test('one offset holds one message', () => {
    const logs = new Logs()
      .send('x', 0)
      .send('y', 0, { node: 'n2' })
      .poll('n1', 0, [[0, 'y']]);
    expect(
      explanations(kafka, logs.history(), { anomalies: [{ kind: 'inconsistent-offset', operations: [0, 1, 2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "In the log a, offset 0 holds different messages: "x" by n1 (#0) and "y" by n2 (#1). send "x" on key a (#0) was acknowledged by n1 at 0.100 s, but the last poll of that offset, n1 (#2), has "y" in its place.",
      ]
    `);
    const polled = new Logs()
      .send('x', null)
      .send('y', null)
      .poll('n1', 0, [[0, 'x']])
      .poll('n2', 0, [[0, 'y']]);
    expect(
      explanations(kafka, polled.history(), { anomalies: [{ kind: 'inconsistent-offset', operations: [0, 2, 1, 3] }] }),
    ).toMatchInlineSnapshot(`
      [
        "In the log a, offset 0 holds different messages: "x" by n1 (#2) and "y" by n2 (#3).",
      ]
    `);
  });

  test('an acknowledged message is lost if the last polls have another in its place, and it has not moved', () => {
    const violation = (logs: Logs) => {
      const result = verdictOf(kafka, logs.ofNodesAsked());
      return result.validity === 'invalid' && result.anomalies[0].violation;
    };
    const both = () =>
      new Logs()
        .send('x', 0)
        .poll('n1', 0, [[0, 'x']])
        .send('y', 0);
    const replaced = () => both().poll('n1', 0, [[0, 'y']]);
    expect(violation(replaced())).toBe('lost-write');
    // y came after the only poll.
    expect(violation(both())).toBe('wrong-order');
    expect(violation(both().poll('n2', 0, [[0, 'y']]))).toBe('wrong-order');
    expect(violation(replaced().poll('n1', 1, [[1, 'x']]))).toBe('wrong-order');
    const overlapping = new Logs().send('x', 0).send('y', 0);
    const slow = overlapping.begin('n1', 'poll', { input: { a: 0 } });
    overlapping.poll('n1', 0, [[0, 'y']]).end(slow, { output: { a: [[0, 'x']] } });
    expect(violation(overlapping)).toBe('wrong-order');
  });

  test('logs of different keys are independent', () => {
    const logs = new Logs()
      .send('x', 0)
      .run('n1', 'send', { key: 'b', input: 'y', output: 0 })
      .poll('n1', 0, [[0, 'x']]);
    expect(shortVerdict(kafka, logs.holding({ a: [[0, 'x']], b: [[0, 'y']] }))).toBe('valid');
  });

  test('a key that is a number is the member of that name', () => {
    const logs = new Logs().run('n1', 'send', { key: 7, input: 'x', output: 0 });
    expect(shortVerdict(kafka, logs.holding({ 7: [[0, 'x']] }))).toBe('valid');
  });

  test('a message has at most as many offsets as sends', () => {
    const twice: Entries = [
      [0, 'x'],
      [1, 'x'],
    ];
    expect(
      explanations(kafka, new Logs().send('x', 0).poll('n2', 0, twice).history(), {
        anomalies: [{ kind: 'duplicate-message', operations: [0, 1] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "In the log a, "x" is at 2 offsets: 0 by n1 (#0) and 1 by n2 (#1). It was sent once.",
      ]
    `);
    expect(shortVerdict(kafka, new Logs().send('x', 0).send('x', null).holding({ a: twice }))).toBe('valid');
  });

  test('within an answer they increase, and begin where it was asked', () => {
    const logs = threeSent().poll('n1', 1, [
      [5, 'z'],
      [4, 'y'],
      [0, 'x'],
    ]);
    expect(
      explanations(kafka, logs.history(), {
        anomalies: [
          { kind: 'nonmonotonic-poll', operations: [3] },
          { kind: 'below-start', operations: [3] },
        ],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#3) responded to a poll of the log a with offset 5 and then 4.",
        "n1 (#3) was polled for the log a from offset 1 and returned offset 0.",
      ]
    `);
  });

  test('those of one process increase from send to send', () => {
    const logs = new Logs().send('x', 7, { process: 3 }).send('y', 5, { process: 3 }).send('z', 6, { process: 4 });
    expect(
      explanations(kafka, logs.poll('n1', 0, []).history(), {
        anomalies: [{ kind: 'nonmonotonic-send', operations: [0, 1] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "Process 3 sent to the log a twice, one after the other, and the offsets do not increase: 7 (#0), then 5 (#1).",
      ]
    `);
  });
});

describe('messages that appear', () => {
  test('a phantom was never sent, was sent later, or its send failed', () => {
    const logs = new Logs().poll('n1', 0, [
      [0, 'never'],
      [1, 'late'],
    ]);
    logs
      .send('late', 1)
      .send('failed', null, { outcome: 'fail', error: 'busy' })
      .poll('n2', 2, [[2, 'failed']]);
    expect(
      explanations(kafka, logs.history(), {
        anomalies: [
          { kind: 'phantom-message', operations: [0] },
          { kind: 'phantom-message', operations: [0, 1] },
          { kind: 'phantom-message', operations: [3, 2] },
        ],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#0) responded to a poll of the log a with "never", which was never sent there.",
        "n1 (#0) responded to a poll of the log a with "late", but it was not sent before send "late" on key a (#1), which began later.",
        "n2 (#3) responded to a poll of the log a with "failed", but send "failed" on key a (#2) failed (busy): it certainly did not take effect.",
      ]
    `);
  });

  test('a phantom at a high offset does not make other messages skipped', () => {
    const logs = new Logs().send('x', 3).poll('n1', 0, [[9, 'phantom']]);
    expect(shortVerdict(kafka, logs.ofNodesAsked())).toBe('phantom-message');
  });

  test('malformed answers are reported', () => {
    const logs = new Logs()
      .run('n1', 'send', { key: 'a', input: 'x', output: 'first' })
      .run('n1', 'poll', { input: { a: 0 }, output: [] })
      .run('n2', 'poll', { input: { a: 0 }, output: { a: ['x'] } })
      .run('n3', 'poll', { input: { a: 0 }, output: { b: [] } });
    expect(
      explanations(kafka, logs.history(), {
        anomalies: [
          { kind: 'malformed-answer', operations: [0] },
          { kind: 'malformed-answer', operations: [1] },
          { kind: 'malformed-answer', operations: [2] },
          { kind: 'malformed-answer', operations: [3] },
        ],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#0) acknowledged a send with "first", which is not an offset.",
        "n1 (#1) responded to a poll with [], which names no logs.",
        "n2 (#2) responded to a poll of a with something other than pairs of offset and message.",
        "n3 (#3) responded to a poll with the log b, which was not requested.",
      ]
    `);
  });

  test('a history of another workload is refused', () => {
    const history = new Story('x').run('n1', 'poll', { input: [1], output: {} }).history();
    expect(
      thrownWith(() => shortVerdict(kafka, history), { code: 'UNSUPPORTED_OPERATION' }).message,
    ).toMatchInlineSnapshot(`"poll [1] (#0) names no offsets, such as {"a": 3}"`);
  });
});

describe('committed offsets', () => {
  const logs = () => threeSent().poll('n1', 0, three);

  test('a commit that was acknowledged is listed afterwards', () => {
    expect(shortVerdict(kafka, logs().commit(4).list('n2', 4).commit(5).list('n3', 5).holding())).toBe('valid');
    expect(
      explanations(kafka, logs().commit(4).list('n2', 0).history(), {
        anomalies: [{ kind: 'lost-commit', operations: [4, 5] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "commit_offsets {"a":4} (#4) was acknowledged by n1 at 0.900 s, so offset 4 of the log a is committed. n2 (#5), queried later, lists 0, and no client has committed a lower offset since.",
      ]
    `);
    expect(
      explanations(kafka, logs().commit(4).list('n2', null).history(), {
        anomalies: [{ kind: 'lost-commit', operations: [4, 5] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "commit_offsets {"a":4} (#4) was acknowledged by n1 at 0.900 s, so offset 4 of the log a is committed. n2 (#5), queried later, does not list the log, and no client has committed a lower offset since.",
      ]
    `);
  });

  test('a store may keep the greatest or the latest commit, but no other', () => {
    expect(shortVerdict(kafka, logs().commit(5).commit(4).list('n2', 5).holding())).toBe('valid');
    expect(shortVerdict(kafka, logs().commit(5).commit(4).list('n2', 4).holding())).toBe('valid');
    expect(shortVerdict(kafka, logs().commit(5).commit(4).list('n2', 3).ofNodesAsked())).toBe('lost-commit');
    expect(shortVerdict(kafka, logs().commit(4).commit(5).list('n2', 4).ofNodesAsked())).toBe('lost-commit');
  });

  test('a smaller commit that overlaps, or may still happen, excuses', () => {
    const overlapping = logs();
    const small = overlapping.begin('n2', 'commit_offsets', { input: { a: 2 } });
    overlapping.commit(5).end(small).list('n3', 2);
    expect(shortVerdict(kafka, overlapping.holding())).toBe('valid');
    const unknown = logs().commit(2, { outcome: 'info' }).commit(5).list('n3', 2);
    expect(shortVerdict(kafka, unknown.holding())).toBe('valid');
    expect(shortVerdict(kafka, logs().commit(2, { outcome: 'fail' }).commit(5).list('n3', 2).ofNodesAsked())).toBe(
      'lost-commit',
    );
  });

  test('a commit that was acknowledged while the list ran need not be in it', () => {
    const story = logs();
    const list = story.begin('n1', 'list_committed_offsets', { input: ['a'] });
    expect(shortVerdict(kafka, story.commit(4).end(list, { output: {} }).holding())).toBe('valid');
  });

  test('no greater offset is listed than was asked for, except the next one', () => {
    expect(shortVerdict(kafka, logs().list('n1', 0).commit(4).list('n1', 5).holding())).toBe('valid');
    expect(
      explanations(kafka, logs().list('n1', 1).commit(4).list('n1', 6).history(), {
        anomalies: [
          { kind: 'phantom-commit', operations: [4] },
          { kind: 'phantom-commit', operations: [6] },
        ],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#4) lists 1 as the committed offset of the log a, but no commit had been requested.",
        "n1 (#6) lists 6 as the committed offset of the log a, but the greatest offset requested by then is 4.",
      ]
    `);
  });

  test('a malformed answer is reported', () => {
    const story = logs().run('n1', 'list_committed_offsets', { input: ['a'], output: { a: 'all' } });
    expect(
      explanations(kafka, story.history(), { anomalies: [{ kind: 'malformed-answer', operations: [4] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#4) listed committed offsets as {"a":"all"}, which is not a map from log to offset.",
      ]
    `);
  });
});

test('without phases, the polls after the last send are the final ones', () => {
  const sent = () => new Logs().send('x', 0).poll('n1', 0, [[0, 'x']]);
  expect([sent(), sent().poll('n1', 0, [])].map(logs => shortVerdict(kafka, logs.foreign()))).toEqual([
    'valid',
    'unseen-message',
  ]);
  expect(
    explanations(kafka, sent().send('y', 1).foreign(), { validity: 'unknown', reason: 'no-data' }),
  ).toMatchInlineSnapshot(`
    [
      "no final poll of the log a succeeded, so lost messages cannot be found; end the history with a poll that begins after the last change",
    ]
  `);
});

test('the history of another tool does not pass with a message that no poll has returned', () => {
  const sent = () => new Logs().send('x', 0);
  expect(
    explanations(kafka, sent().poll('n1', 5, []).foreign(), { validity: 'unknown', reason: 'no-data' }),
  ).toMatchInlineSnapshot(`
    [
      "no poll returned the message at offset 0 of the log a, so it may be lost; end the history with a poll from there that begins after the last change",
    ]
  `);
  const consumed = sent()
    .poll('n1', 0, [[0, 'x']])
    .send('y', 1)
    .poll('n1', 1, [[1, 'y']]);
  expect(shortVerdict(kafka, consumed.foreign())).toBe('valid');
});

test('a poll that begins behind a message does not hide its loss, whichever node answers it', () => {
  const lost = () =>
    new Logs()
      .send('x', 0)
      .poll('n1', 0, [[0, 'x']])
      .poll('n1', 0, []);
  for (const node of ['n1', 'n2']) {
    expect(
      explanations(kafka, lost().poll(node, 1, []).foreign(), {
        anomalies: [{ kind: 'unseen-message', operations: [0, 2] }],
      }),
    ).toMatchSnapshot();
    const found = lost().poll(node, 0, [[0, 'x']]);
    expect(shortVerdict(kafka, found.poll(node, 1, []).foreign())).toBe(node === 'n1' ? 'valid' : 'unknown no-data');
  }
});
