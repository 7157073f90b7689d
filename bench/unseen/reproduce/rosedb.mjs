/** Readers of a segment share one buffer. A scan ends silently at the first checksum that does not match. */
const keys = 500;

export async function reproduce(server) {
  await server.start();
  // Neighbouring keys are far apart in the log.
  for (let count = 0; count < keys; count++) await server.put(`k${(count * 211) % keys}`, 'x'.repeat(200));
  const scan = async () => Object.keys(JSON.parse(await server.request('GET', '/scan?key=k'))).length;
  for (let round = 0; round < 100; round++) {
    // The bug can also panic, which only closes the connection.
    const scans = await Promise.allSettled(Array.from({ length: 8 }, scan));
    const short = scans.find(({ value }) => value < keys);
    if (short) return `a scan returned ${short.value} of ${keys} keys`;
  }
  return server.log.includes('panic') ? 'a scan panicked' : null;
}
