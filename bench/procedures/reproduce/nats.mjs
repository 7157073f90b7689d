/** A follower that loses its leader while it catches up from a snapshot discards its Raft state, and then elects an outdated node. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@nats-io/transport-node';
import { eventually } from './cluster.mjs';

export async function reproduce({ nodes }) {
  for (const node of nodes) start(node, nodes);
  const stream = JSON.stringify({ name: 's', subjects: ['s.>'], num_replicas: 3 });
  const name = await eventually(async () => {
    const { cluster } = await request(nodes[0], '$JS.API.STREAM.CREATE.s', stream);
    assert.ok(cluster.leader && cluster.replicas.every(({ current }) => current));
    return cluster.leader;
  });
  const leader = nodes.find(node => node.name === name);
  const [late, outdated] = nodes.filter(node => node !== leader);

  await late.stop('SIGKILL');
  await fill(leader);
  start(late, nodes);
  // The late node counts for the majority while it catches up.
  await eventually(() => assert.match(late.log.split('Starting nats-server').at(-1), /Server is ready/));
  await outdated.stop('SIGKILL');
  const { seq } = await eventually(() => request(leader, 's.last', 'acknowledged'));
  await leader.stop('SIGKILL');
  await eventually(() => assert.ok(late.log.includes('Resetting stream'), 'the catch-up was not interrupted'));

  start(outdated, nodes);
  await sleep(30_000);
  start(leader, nodes);
  const next = await eventually(() => request(outdated, 's.next', 'later'), 120_000);
  return next.seq > seq ? null : `sequence ${seq} was acknowledged, and a later message got ${next.seq}`;
}

/** Enough that the leader truncates its log, and that catching up takes seconds. */
async function fill({ port }) {
  const client = await connect({ servers: `127.0.0.1:${port}`, reconnect: false });
  for (let batch = 0; batch < 300; batch++) {
    for (let count = 0; count < 1_000; count++) client.publish('s.fill', 'x'.repeat(100));
    await client.request('s.fill', '', { timeout: 30_000 });
  }
  await client.close();
}

function start(node, nodes) {
  const route = ({ peerPort }) => `nats://127.0.0.1:${peerPort}`;
  const cluster = ['--cluster_name', 'c', '--cluster', route(node), '--routes', nodes.map(route).join(',')];
  node.start('nats-server', ['-js', '-sd', node.data, '-n', node.name, '-a', '127.0.0.1', '-p', node.port, ...cluster]);
}

async function request({ port }, subject, body) {
  const client = await connect({ servers: `127.0.0.1:${port}`, reconnect: false });
  try {
    const response = (await client.request(subject, body, { timeout: 5_000 })).json();
    assert.equal(response.error, undefined);
    return response;
  } finally {
    await client.close();
  }
}
