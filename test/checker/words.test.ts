import { describe, expect, test } from 'vitest';
import { collectAnomalies } from '../../src/checker/anomalies/anomalies.ts';
import { showKey, showRequest } from '../../src/checker/anomalies/words.ts';
import { forgettingSpans, stretchOf } from '../../src/workloads/shared/forgetting.ts';
import { Story } from './story.ts';

test('a request is written with its key and its argument; only a plain key stands without quotes', () => {
  expect([showKey('n-1'), showKey(1), showKey('a b'), showKey('')]).toEqual(['n-1', '1', '"a b"', '""']);
  const history = new Story('lin-kv')
    .run('n1', 'cas', { key: 'x', input: [1, 2] })
    .run('n1', 'read')
    .history();
  expect([...history.operations].map(showRequest)).toEqual(['cas [1,2] on key x', 'read']);
});

describe('anomalies', () => {
  test('come with the most serious kind first, explained five times and always counted', () => {
    const anomalies = collectAnomalies('tea', {
      spilt: { noun: 'spilt cup', violation: 'lost-write' },
      cold: { noun: 'cold cup', violation: 'wrong-answer' },
    });
    let explained = 0;
    for (let count = 0; count < 7; count++) {
      anomalies.add('cold', () => ({ explanation: `${++explained}`, operations: [] }));
    }
    anomalies.add('spilt', () => ({ key: 'mine', explanation: 'oh', operations: [3], variant: 'saucer' }));
    const result = anomalies.result({ stats: { cups: 9 }, summary: 'all fine', missing: 'no tea' });
    expect(result).toMatchObject({
      checker: 'tea',
      validity: 'invalid',
      summary: '1 spilt cup and 7 cold cups',
      stats: { cups: 9, spilt: 1, cold: 7 },
    });
    expect(result.validity === 'invalid' && result.anomalies.map(({ signature }) => signature)).toEqual([
      'tea:spilt:saucer',
      ...Array.from({ length: 5 }, () => 'tea:cold'),
    ]);
    expect(explained).toBe(5);
  });
});

describe('forgetting', () => {
  test('a front end may forget when a node without clients is killed', () => {
    const story = new Story('echo');
    story.endFault(story.beginFault('kill', ['storage']));
    expect(forgettingSpans(story.history(), { node: 'n1', heldIn: 'memory' })).toEqual([{ begin: 0, end: 1 }]);
  });

  test('overlapping spans are merged, and stretches lie between them', () => {
    const story = new Story('echo');
    const first = story.beginFault('kill', ['n1']);
    const other = story.beginFault('kill', ['n2']);
    const second = story.beginFault('crash', ['n1', 'n3']);
    story.endFault(first).endFault(second);
    story.endFault(story.beginFault('partition', ['n1'])).endFault(other);
    story.endFault(story.beginFault('kill', []));
    const history = story.history();
    expect(forgettingSpans(history, { node: 'n1', heldIn: 'memory' })).toEqual([
      { begin: 0, end: 4 },
      { begin: 8, end: 9 },
    ]);
    expect(forgettingSpans(history, { node: null, heldIn: 'memory' })).toEqual([
      { begin: 0, end: 7 },
      { begin: 8, end: 9 },
    ]);
    // Nothing is known of a "crash", so it may have cost the disk too.
    expect(forgettingSpans(history, { node: 'n1', heldIn: 'disk' })).toEqual([{ begin: 2, end: 4 }]);
    const spans = [
      { begin: 4, end: 6 },
      { begin: 9, end: Number.POSITIVE_INFINITY },
    ];
    const stretches = [
      [0, 3],
      [0, 4],
      [5, 5],
      [6, 7],
      [7, 8],
      [8, 9],
      [20, 21],
    ] as const;
    expect(stretches.map(([begin, end]) => stretchOf(spans, { begin, end }))).toEqual([
      0,
      null,
      null,
      null,
      1,
      null,
      null,
    ]);
  });
});
