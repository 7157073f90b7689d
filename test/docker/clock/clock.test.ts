/** Clock offsets, as a process in the node sees them. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { findFaketime } from '../../../src/runtime/docker/spec.ts';
import { textCluster } from '../text-cluster.ts';

const dayMs = 86_400_000;
const yearMs = 365 * dayMs;

test('a clock moves both ways, also past the limits of 32 bits and before 1970', async () => {
  using fixture = await textCluster({
    nodes: ['n1'],
    pod: () => ({
      image: { name: 'test-clock', build: { directory: fileURLToPath(new URL('.', import.meta.url)) } },
      entrypoint: ['tail', '-f', '/dev/null'],
      ports: [],
      faketimeLibrary: findFaketime,
    }),
    ready: async () => null,
  });
  await using cluster = fixture.cluster;
  for (const offsetMs of [
    -1_800_000,
    3 * dayMs,
    -40 * yearMs,
    -100 * yearMs - 250,
    250_000 * yearMs,
    -250_000 * yearMs,
    0,
  ]) {
    await cluster.clocks.skew('n1', offsetMs);
    const before = Date.now();
    const seenMs = 1_000 * Number(await fixture.inside('n1', 'system', 'date +%s'));
    expect(seenMs - offsetMs).toBeGreaterThan(before - 1_002);
    expect(seenMs - offsetMs).toBeLessThan(Date.now() + 2);
    expect(Math.abs((await cluster.clocks.offsetMs('n1')) - offsetMs)).toBeLessThan(1_000);
  }
});
