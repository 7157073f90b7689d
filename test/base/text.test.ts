import { expect, test } from 'vitest';
import { countOf, cut, enumerate, openingOf, showValue, times } from '../../src/base/text.ts';

test('lists have an "and" before the last item, and long ones are cut', () => {
  const letters = 'abcdefgh'.split('');
  expect([[], ['a'], ['a', 'b'], ['a', 'b', 'c'], letters.slice(0, 5), letters].map(items => enumerate(items))).toEqual(
    ['nothing', 'a', 'a and b', 'a, b and c', 'a, b, c, d and e', 'a, b, c, d, e and 3 more'],
  );
});

test('counts have commas between thousands, and their noun is singular or plural', () => {
  expect([0, 1, 2, 999, 1000, 1_234_567].map(count => countOf(count, 'id'))).toEqual([
    '0 ids',
    '1 id',
    '2 ids',
    '999 ids',
    '1,000 ids',
    '1,234,567 ids',
  ]);
  expect([times(1), times(2)]).toEqual(['once', '2 times']);
});

test('values are JSON, and long ones are cut', () => {
  expect([1, '1', null, undefined].map(value => showValue(value))).toEqual(['1', '"1"', 'null', 'nothing']);
  expect(showValue('x'.repeat(100))).toBe(`"${'x'.repeat(58)}…`);
});

test('a cut text has the allowed length, and no half of a character', () => {
  expect([cut('abcd', 4), cut('abcde', 4), cut('ab😀de', 4), cut('abc', 0)]).toEqual(['abcd', 'abc…', 'ab…', '…']);
});

test.each([
  ['n2 exited with code 2: the last lines of its log:\npanic: no\n\ngoroutine 1', 'n2 exited with code 2'],
  ['n1 is not ready: refused; its log ends with:\nbye', 'n1 is not ready: refused'],
  ['coverage: nothing succeeded; no fault began', 'coverage: nothing succeeded; no fault began'],
])('a sentence quotes only the opening of %j', (message, opening) => {
  expect(openingOf(message)).toBe(opening);
});
