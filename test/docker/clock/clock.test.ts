/**
 * Clock offsets, as a process in the node sees them.
 *
 * @covers src/runtime/docker/pod src/runtime/docker/trials src/fault/kinds/clock.ts
 */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { Capability } from '../../../src/runtime/cluster.ts';
import { findFaketime } from '../../../src/runtime/docker/spec.ts';
import { textCluster } from '../text-cluster.ts';

const dayMs = 86_400_000;
const yearMs = 365 * dayMs;

const clusterNeeding = (...needs: readonly Capability[]) =>
  textCluster({
    nodes: ['n1'],
    needs: new Set(needs),
    pod: () => ({
      image: { name: 'test-clock', build: { directory: fileURLToPath(new URL('.', import.meta.url)) } },
      entrypoint: ['tail', '-f', '/dev/null'],
      ports: [],
      faketimeLibrary: findFaketime,
    }),
    ready: async () => null,
  });

test('nodes load libfaketime only for clock faults', async () => {
  using fixture = await clusterNeeding('kill');
  await using _ = fixture.cluster;
  expect(await fixture.inside('n1', 'system', 'grep -c faketime /proc/self/maps')).toMatch(/^0\s*$/);
});

test('reading a skewed clock allocates no memory, so a signal handler may do it', async () => {
  using fixture = await clusterNeeding('clock');
  await using cluster = fixture.cluster;
  await cluster.clocks.skew('n1', dayMs);
  expect(await fixture.inside('n1', 'system', '/allocations')).toBe('0');
  // Without ordeal's own library, the same program does notice allocations.
  const alone = await fixture.inside('n1', 'system', 'LD_PRELOAD=$(echo $LD_PRELOAD | cut -d" " -f2) /allocations');
  expect(Number(alone)).toBeGreaterThan(0);
});

test('a clock moves both ways, also past the limits of 32 bits and before 1970', async () => {
  using fixture = await clusterNeeding('clock');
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
