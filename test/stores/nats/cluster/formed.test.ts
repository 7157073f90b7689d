import { expect, test } from 'vitest';
import { firstBehind } from '../../../../src/stores/nats/client/nats.ts';

const unnamed = 'Server name unknown at this time (peerID: fjFyEjc1)';

test.each([
  [['n1'], ['n1'], undefined],
  [[unnamed], ['n1'], undefined],
  [[unnamed], [], unnamed],
  [['n1', unnamed], ['n1'], unnamed],
  [['n2-new1'], ['n1'], 'n2-new1'],
])('of the lagging replicas %j, with %j damaged, the cluster waits for %s', (names, absent, expected) => {
  const replicas = names.map(name => ({ name, current: false }));
  expect(firstBehind(replicas, { nodes: ['n2', 'n3'], absent })?.['name']).toBe(expected);
});
