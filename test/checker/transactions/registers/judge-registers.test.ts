/**
 * The isolation levels of transactions on registers.
 */
import { describe, expect, test } from 'vitest';
import { systemClock } from '../../../../src/base/time.ts';
import { defaultBudget } from '../../../../src/checker/checker.ts';
import { includes, levels } from '../../../../src/checker/transactions/levels.ts';
import { judgeRegisters } from '../../../../src/checker/transactions/registers/judge-registers.ts';
import { textsIn } from '../../../checked-text.ts';
import { fuzzRuns } from '../../../fuzz-runs.ts';
import { registerCases } from '../cases/registers.ts';
import { recorded, told } from '../small.ts';
import { compareRegisters, judge, registerHistory } from './compare-registers.ts';

describe('a small history of registers has the levels that it must have', () => {
  test.each(registerCases)('$name', ({ transactions, oneByOne = false, fails }) => {
    const history = told(transactions, { oneByOne });
    const { levels: verdicts } = judge(history);
    const weakest = levels.filter(level => fails.some(each => includes(level, each)));
    expect(levels.filter(level => weakest.includes(level) && verdicts[level].validity !== 'fails')).toEqual([]);
    expect(compareRegisters(history).faults).toEqual([]);
  });
});

describe('a proof names what was really read', () => {
  test('updates of two versions that one transaction wrote one after the other are no lost update', () => {
    expect(compareRegisters(told(['wx1 wx2', 'rx1 wx3', 'rx2 wx4'])).faults).toEqual([]);
  });

  test('a transaction that changes one key and only reads another is blamed for the one that it changes', () => {
    expect(compareRegisters(told(['ry rx wx1 wz1', 'rz wz2 wx2 wy2'])).faults).toEqual([]);
  });
});

test('verdicts on random histories are those of the definitions, and the transactions that are named prove them', () => {
  for (let number = 1; number <= fuzzRuns(1000); number++) {
    const { faults } = compareRegisters(registerHistory(number), { versions: number % 4 === 0 });
    if (faults.length > 0) expect({ number, faults, history: registerHistory(number) }).toBeNull();
  }
});

test('a greater budget is advised only when the time was over', () => {
  const transactions = recorded(told(['wx2 rz', 'wz4 rx', 'p0 rx wz5', 'p0 wx7 rz']), 'registers');
  const within = (timeMs: number) =>
    judgeRegisters(transactions, { budget: { ...defaultBudget, timeMs }, clock: systemClock() }).levels[
      'snapshot-isolation'
    ];
  const result = within(Infinity);
  expect(result).toEqual({ validity: 'unknown', detail: expect.any(String) });
  expect(textsIn(result, 'detail')).toMatchInlineSnapshot(`
    [
      "no order was found that explains 4 transactions, and no contradiction either: the search does not try every order; let more transactions read a key before they write it, or use fewer clients",
    ]
  `);
  const actual = within(0);
  expect(actual).toMatchObject({ validity: 'unknown' });
  expect(textsIn(actual, 'detail')).toMatchInlineSnapshot(`
    [
      "no order was found that explains 4 transactions, and no contradiction either: the time budget ran out; raise it, let more transactions read a key before they write it, or use fewer clients",
    ]
  `);
});
