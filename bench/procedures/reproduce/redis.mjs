/** A node that missed a slot move credits the source's later epoch to that slot, and tells the new owner to give it up. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { eventually } from './cluster.mjs';

export async function reproduce({ nodes }) {
  for (const node of nodes) await start(node);
  const addresses = nodes.map(({ port }) => `127.0.0.1:${port}`);
  await ask(nodes[0], '--cluster', 'create', ...addresses, '--cluster-yes');
  // The slot of `b` is on the first node, and that of `a` on the third.
  const [source, target, third] = nodes;
  await eventually(() => ask(source, 'SET', 'b', 'acknowledged'));

  await third.stop();
  await moveSlotOf('b', { from: source, to: target });
  await target.stop();
  await start(third);
  // Taking a slot raises the source's epoch above the target's.
  await moveSlotOf('a', { from: third, to: source });
  await sleep(2_000);
  // The target hears of that from the third node first.
  await source.stop();
  await start(target);
  await sleep(3_000);
  await start(source);
  await sleep(3_000);

  const sizes = await Promise.all(nodes.map(node => ask(node, 'DBSIZE')));
  if (sizes.every(size => size === '0')) return 'the moved key is on no node';
  assert.equal(await ask(target, 'GET', 'b'), 'acknowledged');
  return null;
}

async function moveSlotOf(key, { from, to }) {
  const slot = await ask(from, 'CLUSTER', 'KEYSLOT', key);
  const [giver, taker] = [await ask(from, 'CLUSTER', 'MYID'), await ask(to, 'CLUSTER', 'MYID')];
  await ask(to, 'CLUSTER', 'SETSLOT', slot, 'IMPORTING', giver);
  await ask(from, 'CLUSTER', 'SETSLOT', slot, 'MIGRATING', taker);
  await eventually(() => ask(from, 'MIGRATE', '127.0.0.1', to.port, key, 0, 1_000));
  for (const node of [to, from]) await ask(node, 'CLUSTER', 'SETSLOT', slot, 'NODE', taker);
}

async function start(node) {
  const cluster = ['--cluster-enabled', 'yes', '--cluster-port', node.peerPort, '--cluster-node-timeout', 60_000];
  node.start('redis-server', ['--bind', '127.0.0.1', '--port', node.port, '--dir', node.data, ...cluster]);
  await eventually(() => ask(node, 'PING'));
}

async function ask(node, ...words) {
  return (await execa(node.pathOf('redis-cli'), ['-e', '-p', node.port, ...words].map(String))).stdout;
}
