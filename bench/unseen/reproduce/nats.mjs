/** The index that a clean shutdown saves still points to the block of a key's previous value. */
import assert from 'node:assert/strict';
import { connect } from '@nats-io/transport-node';

export async function reproduce(server) {
  await session(server, async request => {
    const change = async (subject, body) => assert.equal((await request(subject, body)).error, undefined);
    // As in a key-value bucket with the default history.
    await change(
      '$JS.API.STREAM.CREATE.kv',
      JSON.stringify({ name: 'kv', subjects: ['kv.>'], max_msgs_per_subject: 1 }),
    );
    await change('kv.key', 'old');
    // A block holds 4 MiB.
    for (let key = 0; key < 50; key++) await change(`kv.${key}`, 'x'.repeat(100_000));
    await change('kv.key', 'new');
  });
  const { error, message } = await session(server, request =>
    request('$JS.API.STREAM.MSG.GET.kv', '{"last_by_subj":"kv.key"}'),
  );
  if (error) return `an acknowledged write is missing: ${error.description}`;
  assert.equal(atob(message.data), 'new');
  return null;
}

async function session(server, use) {
  await server.start({
    program: 'nats-server',
    flags: ['-js', '-sd', server.data, '-a', '127.0.0.1', '-p', server.port],
  });
  const client = await connect({ servers: `127.0.0.1:${server.port}`, reconnect: false });
  const result = await use(async (subject, body) => (await client.request(subject, body, { timeout: 30_000 })).json());
  await client.close();
  await server.stop();
  return result;
}
