import { describe, expect, test } from 'vitest';
import { byName, nearest } from '../../src/base/by-name.ts';
import { messageAndHint, thrownWith } from '../checked-text.ts';

test('an unknown name is refused, with the nearest known name or all of them as the hint', () => {
  const stores = [{ name: 'etcd' }, { name: 'redis' }];
  expect(byName(stores, { kind: 'store', name: 'etcd' })).toBe(stores[0]);
  expect(
    messageAndHint(
      thrownWith(() => byName(stores, { kind: 'store', name: 'redsi', more: 'ordeal list stores' }), {
        code: 'UNKNOWN_STORE',
      }),
    ),
  ).toMatchInlineSnapshot(`"there is no store "redsi" (did you mean "redis"? (ordeal list stores))"`);
  expect(() => byName(stores, { kind: 'store', name: 'zookeeper' })).toThrow(
    expect.objectContaining({ hint: expect.stringMatching(/ etcd, redis$/) }),
  );
});

describe('nearest', () => {
  const names = ['lin-kv', 'kafka', 'g-set', 'g-counter', 'pn-counter', 'broadcast'];

  test.each([
    ['lin-kv', 'lin-kv'],
    ['linkv', 'lin-kv'],
    ['lni-kv', 'lin-kv'],
    ['LIN-KV', 'lin-kv'],
    ['kakfa', 'kafka'],
    ['pn-conuter', 'pn-counter'],
    ['gcounter', 'g-counter'],
    ['boradcats', 'broadcast'],
  ])('%s was meant as %s', (written, meant) => {
    expect(nearest(written, names)).toBe(meant);
  });

  test('nothing is suggested for a name that resembles none', () => {
    expect(nearest('zookeeper', names)).toBeNull();
    expect(nearest('', names)).toBeNull();
    expect(nearest('lin-kv', [])).toBeNull();
  });

  test('a name with two swapped letters is nearer than one with two wrong letters', () => {
    expect(nearest('abcd', ['xbyd', 'bacd'])).toBe('bacd');
  });

  test('the first of equally near names is suggested', () => {
    expect(nearest('cat', ['bat', 'hat'])).toBe('bat');
  });
});
