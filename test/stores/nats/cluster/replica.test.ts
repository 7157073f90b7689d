/** What each server reports as its own copy, from mocks of the monitoring port. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { systemClock } from '../../../../src/base/time.ts';
import { replica } from '../../../../src/stores/nats/cluster/monitoring.ts';

/** `groups` has the other members that each server lists, or null if it has no copy. */
async function copyOfN3(groups: Record<string, readonly string[] | null>, slow: readonly string[] = []) {
  const ports = new Map();
  for (const [node, members] of Object.entries(groups)) {
    const cluster = { replicas: members?.map(name => ({ name })) };
    const streams = members ? [{ name: 'db-set', state: { messages: 2, last_seq: 3 }, cluster }] : [];
    const body = JSON.stringify({ server_name: node, account_details: [{ stream_detail: streams }] });
    const server = createServer(
      (_request, response) => void setTimeout(() => response.end(body), slow.includes(node) ? 600 : 0),
    ).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    ports.set(node, server.address().port);
  }
  return await replica({
    node: 'n3',
    nodes: Object.keys(groups),
    workload: 'g-set',
    connection: { database: 'db' },
    endpoint: node => ({ host: '127.0.0.1', port: ports.get(node) }),
    clock: systemClock(),
    signal: new AbortController().signal,
  });
}

test.each([
  [
    'it has a copy',
    { n1: ['n2', 'n3'], n2: ['n1', 'n3'], n3: ['n1', 'n2'] },
    { stream: '2 messages up to sequence 3' },
  ],
  ['it has lost its copy', { n1: ['n2', 'n3'], n2: ['n1', 'n3'], n3: null }, { stream: 'missing' }],
  ['the stream has two replicas', { n1: ['n2'], n2: ['n1'], n3: null }, null],
  ['it is leaving the group', { n1: ['n2'], n2: ['n1', 'n3'], n3: null }, null],
  ['no server has the stream', { n1: null, n2: null, n3: null }, null],
])('the copy of a server when %s', async (_, groups, expected) => {
  expect(await copyOfN3(groups)).toEqual(expected);
});

test.each([[['n1']], [['n1', 'n2']]])('slow servers do not hide a lost copy: %j', async slow => {
  expect(await copyOfN3({ n1: ['n2', 'n3'], n2: ['n1', 'n3'], n3: null }, slow)).toEqual({ stream: 'missing' });
});
