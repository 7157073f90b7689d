/** A recovery that fails removes the lock file, which is the only sign that the database needs one. */
import assert from 'node:assert/strict';

export async function reproduce(server) {
  await server.start();
  await server.put('key', '1');
  await server.stop('SIGKILL');
  assert.equal(await server.tryStart({ fileSize: 0 }), false);
  if (!(await server.tryStart())) return server.log.trim();
  const value = await server.get('key').catch(String);
  return value === '1' ? null : `an acknowledged write is lost: ${value}`;
}
