/** A merge collects the live entries of a file, and later writes them again without checking that they are still live. */
const keys = 1000;

export async function reproduce(server) {
  await server.start();
  const mebibyte = Buffer.alloc(2 ** 20, 'x');
  const fill = async mebibytes => {
    for (let count = 0; count < mebibytes; count++) await server.put('filler', mebibyte);
  };
  // A merge needs two files, and each holds 256 MiB. Only in the last one is the damage permanent.
  await server.put('first', '1');
  await fill(260);
  const expected = new Map(Array.from({ length: keys }, (_, key) => [key, 'old']));
  await server.request('POST', '/batch', JSON.stringify(Object.fromEntries(expected)));
  await fill(100);

  const merged = server.request('POST', '/compact').then(() => true);
  for (let count = 0; !(await Promise.race([merged, Promise.resolve(false)])); count++) {
    await server.put(count % keys, String(count));
    expected.set(count % keys, String(count));
  }
  let reverted = 0;
  for (const [key, value] of expected) if ((await server.get(key)) !== value) reverted++;
  return reverted > 0 ? `${reverted} acknowledged writes were reverted` : null;
}
