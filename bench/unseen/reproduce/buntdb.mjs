/** A write that only partly fits on the disk stays in the log, and later writes follow it. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';

export async function reproduce(server) {
  await server.start({ fileSize: 100 });
  await server.put('before', '1');
  await assert.rejects(server.put('partial', 'x'.repeat(100)));
  execFileSync('prlimit', [`--pid=${server.child.pid}`, '--fsize=unlimited']);
  for (let key = 0; key < 10; key++) await server.put(key, '2');
  await server.stop();
  if (!(await server.tryStart())) return server.log.trim();
  assert.deepEqual([await server.get('before'), await server.get(9)], ['1', '2']);
  return null;
}
