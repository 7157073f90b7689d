/**
 * What a user may ask a history to keep to.
 */
import { expect, test } from 'vitest';
import { consistencyOf as resolved } from '../../src/config/consistency.ts';
import { storePromises } from '../../src/config/store-promises.ts';
import { mentioning, thrownBy, withSnapshot } from '../messages.ts';

const consistencyOf = (text: string) => resolved(text, storePromises());

test('levels have names of their own, and those that a store gives them', () => {
  expect(consistencyOf('sequential, linearizable')).toBe('sequential,linearizable');
  expect(consistencyOf('postgres:repeatable-read')).toMatch(/^(strict-)?snapshot-isolation$/);
  expect(consistencyOf('postgres:serializable')).toContain('serializable');
});

test('a wrong name is refused with the right one', () => {
  expect(() => consistencyOf('serialisable')).toThrow(
    expect.objectContaining({ code: 'UNKNOWN_CONSISTENCY', hint: expect.stringContaining('"serializable"') as string }),
  );
  expect(
    withSnapshot(
      thrownBy(() => consistencyOf('postgres:repeatable')),
      'hint',
    ),
  ).toMatchObject({ code: 'UNKNOWN_CONSISTENCY', hint: mentioning('"postgres:repeatable-read"') });
});
