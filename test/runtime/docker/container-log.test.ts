import { expect, test } from 'vitest';
import { lastWordsOf } from '../../../src/runtime/docker/container/container-log.ts';

test('an error is shown although the usage of the program has followed it', () => {
  const usage = Array.from({ length: 14 }, (_, line) => `  --flag-${line}`);
  expect(lastWordsOf(['starting', 'Error: no such address', ...usage]).split('\n')).toEqual([
    'the last lines of its log:',
    'Error: no such address',
    '...',
    ...usage.slice(4),
  ]);
  expect(lastWordsOf(['Error: no such address', 'bye'])).toBe(
    'the last lines of its log:\nError: no such address\nbye',
  );
});
