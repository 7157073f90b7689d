/** The promotion of a learner is not stored where the next release reads it, so an upgraded member counts too many learners. */
import assert from 'node:assert/strict';
import { eventually } from './cluster.mjs';

const urlOf = port => `http://127.0.0.1:${port}`;

export async function reproduce({ nodes }) {
  const [first, ...others] = nodes;
  start(first, [first]);
  for (const [index, node] of others.entries()) {
    const learner = { peerURLs: [urlOf(node.peerPort)], isLearner: true };
    const { member } = await eventually(() => call(first, 'cluster/member/add', learner));
    start(node, nodes.slice(0, index + 2));
    await eventually(() => call(first, 'cluster/member/promote', { ID: member.ID }));
  }
  await eventually(() => call(first, 'kv/put', { key: btoa('key') }));

  await first.stop();
  first.release = 'etcd-3.6.0';
  start(first, nodes);
  return await eventually(async () => {
    if (first.child.exitCode === null) return await call(first, 'kv/range', { key: btoa('key') }).then(() => null);
    assert.match(first.log, /too many learner members/);
    return 'the upgraded member exits: too many learner members';
  });
}

function start(node, members) {
  node.start('etcd', [
    `--name=${node.name}`,
    `--data-dir=${node.data}`,
    `--listen-client-urls=${urlOf(node.port)}`,
    `--advertise-client-urls=${urlOf(node.port)}`,
    `--listen-peer-urls=${urlOf(node.peerPort)}`,
    `--initial-advertise-peer-urls=${urlOf(node.peerPort)}`,
    `--initial-cluster=${members.map(({ name, peerPort }) => `${name}=${urlOf(peerPort)}`).join(',')}`,
    `--initial-cluster-state=${members.length === 1 ? 'new' : 'existing'}`,
  ]);
}

async function call({ port }, path, body) {
  const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(10_000) };
  const response = await fetch(`${urlOf(port)}/v3/${path}`, request);
  assert.ok(response.ok, `${path}: ${response.status}`);
  return await response.json();
}
