/** Only the server that is being replaced is removed from the peers. */
import { expect, test } from 'vitest';
import { peerAmong } from '../../../../src/stores/nats/cluster/members.ts';
import { mentioning, thrownBy, withSnapshot } from '../../../messages.ts';

const peerOfN3 = (...peers: readonly string[]) => peerAmong(peers, { member: 'n3', nodes: ['n1', 'n2', 'n3'] });

test('a member is found by its name, or as the only peer without one', () => {
  expect(peerOfN3('n1', 'unknown', 'n3-new2')).toBe('n3-new2');
  expect(peerOfN3('n1', 'n2-new1', 'unknown')).toBe('unknown');
  expect(peerOfN3('n1', 'n2')).toBeUndefined();
});

test('another node that is down is not taken for it', () => {
  expect(
    withSnapshot(
      thrownBy(() => peerOfN3('n1', 'unknown')),
      'message',
    ),
  ).toMatchObject({ message: mentioning('n3', 'n2') });
});
