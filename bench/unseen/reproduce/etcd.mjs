/** A defragmentation reuses the db.tmp of an interrupted one, with the keys that have been deleted since. */
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from './server.mjs';

const everything = { key: btoa('k'), range_end: btoa('l') };

export async function reproduce(server) {
  const peer = `http://127.0.0.1:${await freePort()}`;
  const flags = [
    `--data-dir=${server.data}`,
    `--listen-client-urls=${server.url}`,
    `--advertise-client-urls=${server.url}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
  ];
  const start = () => server.start({ program: 'etcd', flags });
  const call = async (path, body = {}) => JSON.parse(await server.request('POST', `/v3/${path}`, JSON.stringify(body)));
  const count = async () => Number((await call('kv/range', { ...everything, count_only: true })).count ?? 0);

  await start();
  for (let batch = 0; batch < 400; batch++) {
    const puts = Array.from({ length: 100 }, (_, index) => ({
      key: btoa(`k${batch}-${index}`),
      value: btoa('x'.repeat(200)),
    }));
    await call('kv/txn', { success: puts.map(put => ({ request_put: put })) });
  }

  // The copy is committed every 10,000 keys, which take less than 3 MB. The kill follows the first commit.
  const ended = call('maintenance/defragment').catch(() => true);
  while (copiedBytes(server) < 4e6) if (await Promise.race([ended, sleep(1, false)])) break;
  await server.stop('SIGKILL');
  assert.ok(copiedBytes(server) >= 4e6, 'the kill missed the defragmentation');

  await start();
  await call('kv/deleterange', everything);
  const { header } = await call('kv/put', { key: btoa('other') });
  await call('kv/compaction', { revision: header.revision, physical: true });
  assert.equal(await count(), 0);
  await call('maintenance/defragment');
  await server.stop();
  await start();
  const returned = await count();
  return returned > 0 ? `${returned} deleted keys returned` : null;
}

/** The fixed release adds a random suffix to the name. */
function copiedBytes({ data }) {
  const folder = join(data, 'member/snap');
  const name = readdirSync(folder).find(each => each.startsWith('db.tmp'));
  return name ? 512 * statSync(join(folder, name)).blocks : 0;
}
