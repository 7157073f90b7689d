/**
 * The total of a bank.
 */
import { expect, test } from 'vitest';
import { defaultBudget } from '../../../src/checker/checker.ts';
import { bank } from '../../../src/checker/workloads/bank.ts';
import { history } from '../../history/build.ts';
import { Story } from '../story.ts';
import { explanations } from '../verdicts.ts';

function judged(text: string) {
  const result = bank.check(history(text, { workload: 'bank' }), defaultBudget);
  return [result.summary, ...(result.validity === 'invalid' ? result.anomalies.map(each => each.explanation) : [])];
}

const transfer = `
  p0@n1 invoke transfer - [0,1,5]
  p0 ok
`;

test('every read must see the same total, also one that sees no transfer at all', () => {
  const read = (balances: string) => `
    p1@n2 invoke read - [0,1,2]
    p1 ok ${balances}
  `;
  expect(judged(transfer + read('[-5,5,0]') + read('[0,0,0]'))).toEqual([
    '2 reads of all accounts after 1 transfer, and the total is always 0',
  ]);
  expect(judged(transfer + read('[-5,0,0]') + read('[-5,"5",0]'))).toEqual([
    '1 wrong total and 1 malformed answer',
    'n2 (#1) returned the balances [-5,0,0]. They add up to -5, although every transfer leaves the total at 0.',
    'n2 (#2) returned the balances [-5,"5",0], which is no list of numbers.',
  ]);
});

test('without a transfer, nothing was tested', () => {
  expect(judged('p0@n1 invoke read - [0]\np0 ok [0]')).toEqual(['no transfer succeeded, or nobody read the accounts']);
});

test('a read must return every account that it names', () => {
  expect(judged(`${transfer}p1@n2 invoke read - [0,1]\np1 ok []`)).toEqual([
    '1 malformed answer',
    'n2 (#1) returned the balances [], although it was asked for 2 accounts.',
  ]);
});

test('the bank of another tool keeps the total of its first read, in a list or by account', () => {
  const told = (...outputs: readonly unknown[]) => {
    const story = new Story('').run(null, 'transfer');
    for (const output of outputs) story.run(null, 'read', { output });
    return explanations(bank, story.foreign());
  };
  expect(
    [told([50, 50], { a: 45, b: 55 }), told([50, 50], [45, 50]), told([-5, 5], []), told([50, 50])].flat(),
  ).toEqual([
    '2 reads of all accounts after 1 transfer, and the total is always 100',
    '#2 returned the balances [45,50]. They add up to 95, although #1 found a total of 100, which no transfer changes.',
    '#2 returned the balances [], although #1 had found 2 accounts.',
    'the accounts were read only once, so there is no total to compare with',
  ]);
  expect(() => told([0.5, 0.5])).toThrow('read (#1) was answered [0.5,0.5], which the checker bank cannot add up');
});
