/** Numbers as the reports show them. */
import { expect, test } from 'vitest';
import { showDuration } from '../../src/report/format.ts';

test('seconds that round up to a minute are carried over', () => {
  expect([125e9, 179.7e9].map(showDuration)).toEqual(['2 min 5 s', '3 min 0 s']);
});
