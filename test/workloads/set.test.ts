import { describe, expect, test } from 'vitest';
import { set } from '../../src/workloads/g-set/checker.ts';
import { textsIn, withFields } from '../checked-text.ts';
import { Story } from '../checker/story.ts';
import { explanations, shortVerdict, verdictOf } from '../checker/verdicts.ts';

/** Elements 1 and 2 were acknowledged; the final reads are these. */
function ending(...finals: readonly (readonly unknown[])[]): Story {
  const story = new Story('g-set').phase('main');
  story.run('n1', 'add', { input: 1 }).run('n2', 'add', { input: 2 });
  story.phase('heal').phase('final-reads');
  for (const [index, output] of finals.entries()) story.run(`n${index + 1}`, 'read', { output });
  return story;
}

describe('acknowledged elements', () => {
  test.each([
    [2, 11, 0, 'unknown'],
    [2, 10, 0, 'valid'],
    [20, 100, 0, 'valid'],
    [20, 100, 20, 'valid'],
    [20, 100, 21, 'unknown'],
  ])(
    'show nothing about lost updates if append gets stuck: %d, then %d fail, %d are refused',
    (ok, failed, refused, validity) => {
      const story = new Story('append').phase('main');
      const elements = Array.from({ length: ok + failed + refused }, (_, at) => at);
      for (const input of elements) {
        story.run(
          'n1',
          'add',
          input < ok ? { input } : { input, outcome: 'fail', output: input < ok + failed ? null : 'refused' },
        );
      }
      story
        .phase('heal')
        .phase('final-reads')
        .run('n1', 'read', { output: elements.slice(0, ok) });
      for (const header of [{}, { workload: 'short-list', operationsOf: 'append' }]) {
        expect(explanations(set, story.ofNodesAsked(header), { validity })).toMatchSnapshot();
      }
    },
  );

  test('a run without any shows nothing', () => {
    const story = new Story('g-set').run('n1', 'add', { input: 1, outcome: 'fail' });
    story.phase('final-reads').run('n1', 'read', { output: [] });
    const result = verdictOf(set, story.ofNodesAsked());
    expect(result).toMatchObject({ reason: 'no-data', validity: 'unknown' });
    expect(textsIn(result, 'detail')).toMatchInlineSnapshot(`
      [
        "no write succeeded, so nothing could be lost",
      ]
    `);
    expect(verdictOf(set, story.foreign()).validity).toBe('unknown');
  });

  test('a set that keeps every element is valid', () => {
    const result = verdictOf(set, ending([1, 2], [2, 1], [1, 2]).ofNodesAsked());
    expect(result).toEqual({
      checker: 'set',
      validity: 'valid',
      summary: expect.any(String),
      stats: { elements: 2, reads: 3, 'final reads': 3 },
    });
    expect(result.summary).toMatchInlineSnapshot(`"2 acknowledged elements, all of them in 3 final reads"`);
  });

  test('one that no final read has is lost', () => {
    const result = verdictOf(set, ending([1], [1], [1]).ofNodesAsked());
    expect(result).toEqual({
      checker: 'set',
      remainder: 'valid',
      validity: 'invalid',
      summary: expect.any(String),
      stats: { elements: 2, reads: 3, 'final reads': 3, 'lost-element': 1 },
      anomalies: [
        {
          kind: 'lost-element',
          key: null,
          signature: 'set:lost-element:everywhere',
          violation: 'lost-write',
          explanation: expect.any(String),
          operations: [1, 2, 3, 4],
        },
      ],
    });
    expect(textsIn(result, 'summary', 'explanation')).toMatchInlineSnapshot(`
      [
        "1 lost element",
        "add 2 (#1) was acknowledged by n2 at 0.400 s, but the final reads of n1 (#2), n2 (#3) and n3 (#4) lack 2.",
      ]
    `);
  });

  test('one that only some final reads have is reported too', () => {
    expect(
      explanations(set, ending([1, 2], [1], [1, 2]).ofNodesAsked(), {
        anomalies: [{ kind: 'unreplicated-element', operations: [1, 3, 2, 4] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "add 2 (#1) was acknowledged by n2 at 0.400 s, but the final read of n2 (#3) lacks 2. Only n1 (#2) and n3 (#4) have it.",
      ]
    `);
  });

  test('only the last final read of a node counts', () => {
    const story = ending([1], [1], [1]);
    for (const node of ['n1', 'n2', 'n3']) story.run(node, 'read', { output: [1, 2] });
    expect(shortVerdict(set, story.ofNodesAsked())).toBe('valid');
  });

  test('a kill is no excuse for losing what was acknowledged', () => {
    const story = new Story('g-set').phase('main').run('n1', 'add', { input: 1 });
    story
      .endFault(story.beginFault('kill', ['n1', 'n2', 'n3']))
      .phase('final-reads')
      .run('n1', 'read', { output: [] });
    expect(shortVerdict(set, story.ofNodesAsked())).toBe('lost-element');
  });

  test('an addition of unknown outcome may be there or not, and one that failed must not', () => {
    const story = (final: readonly number[]) =>
      new Story('g-set')
        .run('n1', 'add', { input: 1, outcome: 'info' })
        .run('n1', 'add', { input: 2, outcome: 'open' })
        .run('n1', 'add', { input: 3, outcome: 'fail', error: 'no leader' })
        .phase('final-reads')
        .run('n1', 'read', { output: final })
        .ofNodesAsked();
    expect(shortVerdict(set, story([]))).toBe('unknown no-data');
    expect(shortVerdict(set, story([1, 2]))).toBe('unknown no-data');
    expect(
      explanations(set, story([3]), { anomalies: [{ kind: 'phantom-element', operations: [3, 2] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#3) responded to a read with 3 among the elements, but add 3 (#2) failed (no leader): it certainly did not take effect.",
      ]
    `);
  });

  test('an addition that was acknowledged after the final read was asked is not missed in it', () => {
    const story = new Story('g-set');
    const late = story.begin('n1', 'add', { input: 7 });
    story.phase('final-reads');
    const read = story.begin('n2', 'read');
    story.end(late).end(read, { output: [] });
    expect(shortVerdict(set, story.ofNodesAsked())).toBe('valid');
  });

  test('a read that began before the final reads is not one of them, however late its answer', () => {
    const story = new Story('g-set').run('n1', 'add', { input: 1 });
    const early = story.begin('n2', 'read');
    story.phase('final-reads').end(early, { output: [] });
    const result = verdictOf(set, story.ofNodesAsked());
    expect(result).toMatchObject({ validity: 'unknown', reason: 'no-data' });
    expect(textsIn(result, 'detail')).toMatchInlineSnapshot(`
      [
        "no final read succeeded, so lost elements cannot be found",
      ]
    `);
  });

  test('the additions of a workload of your own may have any name', () => {
    const story = new Story('mine').run('n1', 'insert', { input: 1 }).phase('final-reads');
    expect(shortVerdict(set, story.run('n1', 'read', { output: [] }).ofNodesAsked())).toBe('lost-element');
  });
});

describe('elements that appear', () => {
  test('one that was never added is a phantom, also in earlier reads', () => {
    const story = new Story('g-set').run('n1', 'read', { output: [9] });
    expect(
      explanations(set, story.ofNodesAsked(), { anomalies: [{ kind: 'phantom-element', operations: [0] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#0) responded to a read with 9 among the elements, which was never added.",
      ]
    `);
  });

  test('one that was only added later is a phantom', () => {
    const story = new Story('g-set').run('n1', 'read', { output: [9] }).run('n2', 'add', { input: 9 });
    expect(
      explanations(set, story.ofNodesAsked(), { anomalies: [{ kind: 'phantom-element', operations: [0, 1] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#0) responded to a read with 9 among the elements, but it was not added before add 9 (#1), which began later.",
      ]
    `);
  });

  test('one whose addition overlaps the read is not a phantom', () => {
    const story = ending([1, 2]);
    const add = story.begin('n1', 'add', { input: 3 });
    story.run('n1', 'read', { output: [1, 2, 3] }).end(add);
    expect(shortVerdict(set, story.ofNodesAsked())).toBe('valid');
  });

  test('elements are told apart by their JSON, whatever the order of members', () => {
    const story = new Story('g-set')
      .run('n1', 'add', { input: { a: 1, b: 2 } })
      .run('n1', 'add', { input: '1' })
      .phase('final-reads');
    expect(shortVerdict(set, story.run('n1', 'read', { output: [{ b: 2, a: 1 }, '1'] }).ofNodesAsked())).toBe('valid');
    expect(shortVerdict(set, story.run('n1', 'read', { output: [{ b: 2, a: 1 }, 1] }).ofNodesAsked())).toBe(
      'lost-element phantom-element',
    );
  });

  test('each phantom is explained once, at most five of a kind, and all are counted', () => {
    const story = ending([1, 2, 3, 4, 5, 6, 7, 8, 9], [1, 2, 3, 4, 5, 6, 7, 8, 9]);
    const result = verdictOf(set, story.ofNodesAsked());
    expect(
      withFields(result, {
        anomalies: [
          { kind: 'phantom-element' },
          { kind: 'phantom-element' },
          { kind: 'phantom-element' },
          { kind: 'phantom-element' },
          { kind: 'phantom-element' },
        ],
      }).summary,
    ).toMatchInlineSnapshot(`"7 phantom elements"`);
    expect(result.stats).toMatchObject({ 'phantom-element': 7 });
    expect(result.validity === 'invalid' && result.anomalies.length).toBe(5);
  });
});

describe('duplicates', () => {
  test('an element twice in one answer is reported', () => {
    expect(
      explanations(set, ending([1, 2, 1], [1, 2], [1, 2]).ofNodesAsked(), {
        anomalies: [{ kind: 'duplicated-element', operations: [2, 0] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#2) responded to a read with a list that holds 1 2 times.",
      ]
    `);
  });

  test('a message that was broadcast twice may be seen twice, and not three times', () => {
    const story = (times: number) =>
      new Story('broadcast')
        .run('n1', 'broadcast', { input: 'a' })
        .run('n2', 'broadcast', { input: 'a', outcome: 'info' })
        .phase('final-reads')
        .run('n1', 'read', { output: Array.from({ length: times }, () => 'a') })
        .ofNodesAsked();
    expect(shortVerdict(set, story(2))).toBe('valid');
    const result = verdictOf(set, story(3));
    expect(result).toMatchObject({
      validity: 'invalid',
      anomalies: [{ kind: 'duplicated-element', operations: [2, 0] }],
    });
    expect(result.summary).toMatchInlineSnapshot(`"1 duplicated element"`);
  });

  test('an answer that is not a list is reported, and otherwise ignored', () => {
    const story = ending([1, 2]).run('n2', 'read', { output: 'busy' });
    expect(
      explanations(set, story.ofNodesAsked(), { anomalies: [{ kind: 'malformed-answer', operations: [3] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n2 (#3) responded to a read with "busy", which is not a list.",
      ]
    `);
  });
});

describe('elements that vanish', () => {
  const unacknowledged = () => new Story('g-set').run('n1', 'add', { input: 1, outcome: 'info' });

  test('one that was read, and is in no final read, has vanished', () => {
    const story = unacknowledged()
      .run('n2', 'read', { output: [1] })
      .phase('final-reads');
    story.run('n1', 'read', { output: [] }).run('n2', 'read', { output: [] });
    expect(
      explanations(set, story.ofNodesAsked(), { anomalies: [{ kind: 'vanished-element', operations: [0, 1, 2, 3] }] }),
    ).toMatchInlineSnapshot(`
      [
        "n2 (#1) responded to a read with 1 among the elements, so it had been added. Nothing is ever removed, and no node can have forgotten it since, but no final read has it: not that of n1 (#2) and n2 (#3).",
      ]
    `);
  });

  test.each([
    ['pause', 'vanished-element'],
    ['kill', 'unknown no-data'],
    ['wipe', 'unknown no-data'],
    ['a name of an older history', 'unknown no-data'],
  ])('is excused only by faults that may make a node forget: %s', (kind, verdict) => {
    const story = unacknowledged().run('n2', 'read', { output: [1] });
    story
      .endFault(story.beginFault(kind, ['n3']))
      .phase('final-reads')
      .run('n1', 'read', { output: [] });
    expect(shortVerdict(set, story.ofNodesAsked())).toBe(verdict);
  });

  test('a read after the last kill counts, one during the kill does not', () => {
    const told = unacknowledged();
    const kill = told.beginFault('kill', ['n3']);
    told.run('n2', 'read', { output: [1] }).endFault(kill);
    const during = told.phase('final-reads').run('n1', 'read', { output: [] }).ofNodesAsked();
    expect(shortVerdict(set, during)).toBe('unknown no-data');
    const after = new Story('g-set').run('n1', 'add', { input: 1, outcome: 'info' });
    after.endFault(after.beginFault('kill', ['n3'])).run('n2', 'read', { output: [1] });
    expect(shortVerdict(set, after.phase('final-reads').run('n1', 'read', { output: [] }).ofNodesAsked())).toBe(
      'vanished-element',
    );
  });

  test('one that some replica still has is judged by convergence', () => {
    const story = unacknowledged()
      .run('n2', 'read', { output: [1] })
      .phase('final-reads');
    story.run('n1', 'read', { output: [] }).run('n2', 'read', { output: [1] });
    expect(shortVerdict(set, story.ofNodesAsked())).toBe('unknown no-data');
  });

  const broadcast = () =>
    new Story('broadcast').run('n1', 'broadcast', { input: 1, outcome: 'info' }).run('n2', 'read', { output: [1] });
  const andEnd = (story: Story) =>
    story
      .phase('final-reads')
      .run('n2', 'read', { output: [1] })
      .ofNodesAsked();

  test('a node must return a message in every read after the first one that has it', () => {
    expect(
      explanations(set, andEnd(broadcast().run('n2', 'read', { output: [] })), {
        anomalies: [{ kind: 'vanished-element', operations: [0, 1, 2] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n2 (#1) responded to a read with 1 among the elements; its later response (#2) lacks it. Nothing is ever removed, and n2 cannot have forgotten it.",
      ]
    `);
  });

  test('a node of a g-set may answer from another replica, so only final reads count', () => {
    const story = unacknowledged()
      .run('n2', 'read', { output: [1] })
      .run('n2', 'read', { output: [] });
    expect(shortVerdict(set, andEnd(story))).toBe('unknown no-data');
  });

  test('another node, a read that overlaps, or a restart of the node in between are no violation', () => {
    expect(shortVerdict(set, andEnd(broadcast().run('n3', 'read', { output: [] })))).toBe('unknown no-data');
    const overlapping = new Story('broadcast').run('n1', 'broadcast', { input: 1 });
    const read = overlapping.begin('n2', 'read');
    overlapping.run('n2', 'read', { output: [1] }).end(read, { output: [] });
    expect(shortVerdict(set, andEnd(overlapping))).toBe('valid');
    const restarted = broadcast();
    restarted.endFault(restarted.beginFault('kill', ['n2'])).run('n2', 'read', { output: [] });
    expect(shortVerdict(set, andEnd(restarted))).toBe('unknown no-data');
    const other = broadcast();
    other.endFault(other.beginFault('kill', ['n1'])).run('n2', 'read', { output: [] });
    other.phase('final-reads').run('n2', 'read', { output: [1] });
    expect(shortVerdict(set, other.history())).toBe('vanished-element');
  });
});

describe('in the history of another tool', () => {
  const added = () => new Story('').run('n1', 'add', { input: 1 }).run('n1', 'add', { input: 2 });

  test('the last read is the final one, and a node that was last seen behind prevents a pass', () => {
    const story = added().run('n1', 'read', { output: [1] });
    expect(shortVerdict(set, story.foreign())).toBe('lost-element');
    expect(shortVerdict(set, story.run('n2', 'read', { output: [1, 2] }).foreign())).toBe('unknown no-data');
    expect(shortVerdict(set, story.run('n1', 'read', { output: [1, 2] }).foreign())).toBe('valid');
  });

  test('but not while elements are still added', () => {
    const story = added()
      .run('n1', 'read', { output: [1] })
      .run('n1', 'add', { input: 3, outcome: 'info' });
    expect(explanations(set, story.foreign(), { validity: 'unknown', reason: 'no-data' })).toMatchInlineSnapshot(`
      [
        "no final read succeeded, so lost elements cannot be found; end the history with a read that begins after the last change",
      ]
    `);
  });
});
