/**
 * The isolation levels of transactions on lists.
 */
import { describe, expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { includes, levels } from '../../../src/checker/transactions/levels.ts';
import { judgeLists } from '../../../src/checker/transactions/lists/judge-lists.ts';
import { textsIn, withFields } from '../../checked-text.ts';
import { fuzzRuns } from '../../fuzz-runs.ts';
import { compareLists, listHistory } from './agreement.ts';
import { listCases } from './cases/lists.ts';
import { recorded, told } from './small.ts';

describe('a small history of lists has the levels and the anomalies that it must have', () => {
  test.each(listCases)('$name', ({ transactions, oneByOne = false, fails, anomalies = [] }) => {
    const history = told(transactions, { oneByOne });
    const verdicts = judgeLists(recorded(history, 'lists')).levels;
    const failed = levels.filter(level => verdicts[level].validity === 'fails');
    expect(failed).toEqual(levels.filter(level => fails.some(weakest => includes(level, weakest))));
    const shown = levels.flatMap(level => {
      const verdict = verdicts[level];
      return verdict.validity === 'fails' ? [verdict.anomaly] : [];
    });
    expect([...new Set(shown.map(({ kind, phenomenon }) => (phenomenon ? `${kind} ${phenomenon}` : kind)))]).toEqual(
      anomalies,
    );
    expect(compareLists(history).faults).toEqual([]);
  });
});

test('verdicts on random histories are those of the definitions, and every proof can be checked by hand', () => {
  for (let number = 1; number <= fuzzRuns(200); number++) {
    const { faults } = compareLists(listHistory(number));
    if (faults.length > 0) expect({ number, faults, history: listHistory(number) }).toBeNull();
  }
});

/** Six transactions, mostly appending at first, whose reads return any beginning of the list. A seventh may read everything. */
function lagging(random: Random): readonly string[] {
  const lists = { x: '', y: '', z: '' };
  const six = Array.from({ length: 6 }, (_, at) => {
    const [one, other] = [random.pick(['x', 'y'] as const), random.pick(['y', 'z'] as const)];
    const accesses = [...new Set(random.chance(0.5) ? [one, other] : [other, one])].map(key => {
      const { length } = lists[key];
      if (random.chance(at / 6))
        return `r${key}${lists[key].slice(0, random.chance(0.6) ? length : random.integer(0, length))}`;
      lists[key] += String(length + 1);
      return `a${key}${length + 1}`;
    });
    return `p${random.integer(1, 6)} ${accesses.join(' ')}`;
  });
  return random.chance(0.5) ? six : [...six, `rx${lists.x} ry${lists.y} rz${lists.z}`];
}

test('so are verdicts on reads that lag behind longer lists, where the weak levels differ', () => {
  for (let number = 1; number <= fuzzRuns(200); number++) {
    const transactions = lagging(Random.fromSeed(number));
    const { faults } = compareLists(told(transactions, { oneByOne: true }), { runs: false });
    expect({ transactions, faults }).toEqual({ transactions, faults: [] });
  }
});

test('a level fails if each order of the appends that nobody read contradicts it in another way', () => {
  const history = told(['ax1 ay1', 'ay2', 'ay3 az1', 'ax2 ay4', 'rz rx12', 'rz1 rx1']);
  expect(compareLists(history).faults).toEqual([]);
  const result = judgeLists(recorded(history, 'lists')).levels['consistent-view'];
  expect(result).toMatchObject({ anomaly: { transactions: [0, 1, 2, 3, 4, 5] } });
  expect(textsIn(result, 'explanation')).toMatchInlineSnapshot(`
    [
      "No read shows in which order #0, #1, #2 and #3 appended, and every order leads to a contradiction. In one of them, #2 appended 1 to z, and #5 read [1] from z; #5, which read [1] from x, must come before #3, which appended 2 to x; but #3, which appended 4 to y, must come before #2, which appended 3 to y. So none of them can have come first.",
    ]
  `);
});

test('the proof of a weak level has no cycle that the level allows', () => {
  const history = told(['p1 ry ay1', 'p1 ax2', 'p1 ax3 ry', 'p1 ry', 'p1 rx ry1'], { oneByOne: true });
  expect(compareLists(history).faults).toEqual([]);
});

test('whoever shows the order of two appends in a cycle is cited too', () => {
  const { serializable } = judgeLists(recorded(told(['ay1 ax1', 'ry ax2', 'rx1']), 'lists')).levels;
  expect(serializable).toMatchObject({ anomaly: { transactions: [0, 1, 2] } });
});

test('a value that was appended twice decides nothing, and the detail says where', () => {
  const { levels: verdicts, order } = judgeLists(recorded(told(['ax1', 'ax1', 'rx1']), 'lists'));
  expect(order).toBeNull();
  const [first, ...others] = levels.map(level => verdicts[level]);
  for (const other of others) expect(other).toEqual(first);
  expect(withFields(first, { validity: 'unknown' })).toMatchInlineSnapshot(`
    {
      "detail": "#0 appended 1 to x, and #1 appended 1 to x. Reads of it are ambiguous, so each value may be appended only once to a key",
      "validity": "unknown",
    }
  `);
});
