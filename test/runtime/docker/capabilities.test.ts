import { expect, test } from 'vitest';
import type { Capability } from '../../../src/runtime/cluster.ts';
import { clusterCapabilities } from '../../../src/runtime/docker/capabilities.ts';

test('what is missing has a reason, and the overlay is named where it would help', () => {
  const kernel = {
    available: ['partition', 'one-way', 'reject', 'loss', 'rate', 'cut-clients'] as const,
    missing: new Map<Capability, string>([['delay', 'this kernel says: no netem']]),
  };
  const specs = [{ image: { name: 'store' }, ports: [] }];
  const reasons = (overlay: boolean) =>
    Object.fromEntries(
      clusterCapabilities({
        specs,
        kernel,
        overlay,
        realDisks: false,
        members: false,
        hasShards: false,
        without: { kill: 'it never returns' },
      }).missing,
    );
  const always = {
    kill: 'it never returns',
    disk: 'the store has no data folder on a volume of its own',
    wipe: 'the store has no data folder on a volume of its own',
    stall:
      'it needs a Docker Engine on this machine, ordeal as root, and a store with a data folder on a volume of its own',
    power:
      'it needs a Docker Engine on this machine, ordeal as root, and a store with a data folder on a volume of its own',
    upgrade: 'no other version is known: choose one with upgrade-to',
    members: expect.stringContaining('membership'),
    backup: 'the system does not define a backup procedure or a data directory',
    clock: expect.stringContaining('faketime'),
    'move-shards': 'the store has no shards, or ordeal cannot move them',
  };
  expect(reasons(false)).toEqual({
    ...always,
    delay: 'this kernel says: no netem; available with --network overlay',
    duplicate: 'available with --network overlay',
    reorder: 'available with --network overlay',
    corrupt: 'available with --network overlay',
  });
  expect(reasons(true)).toEqual(always);
});
