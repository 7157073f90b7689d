import { expect, test } from 'vitest';
import { lastWordsOf } from '../../../src/runtime/docker/container/container-log.ts';
import { anyMessage, mentioning, withSnapshot } from '../../messages.ts';

test('an error is shown although the usage of the program has followed it', () => {
  const usage = Array.from({ length: 14 }, (_, line) => `  --flag-${line}`);
  expect(withSnapshot(lastWordsOf(['starting', 'Error: no such address', ...usage]).split('\n'))).toEqual([
    anyMessage,
    'Error: no such address',
    '...',
    ...usage.slice(4),
  ]);
  expect(withSnapshot(lastWordsOf(['Error: no such address', 'bye']))).toEqual(mentioning('no such address', 'bye'));
});
