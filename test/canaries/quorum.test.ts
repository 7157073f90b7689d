/** A follower that never counts towards a write looks healthy until the other one is paused. */
import { join } from 'node:path';
import { test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

const store = join(import.meta.dirname, 'store/primary.mjs');
const flags = '--nodes 3 --workload rw-kv --fault pause --time-limit 4s --converge-within 3s --quorum auto --seed 1';

test.concurrent.for([
  ['any', 0],
  ['first', 2],
] as const)(
  'quorum auto with a write that waits for %s follower exits with %i',
  async ([follower, exit], { expect }) => {
    using place = new Workplace();
    const ended = await place.ordeal('run', '--bin', `node ${store} ${follower}`, ...flags.split(' '));
    expect(ended.exit, ended.stdout + ended.stderr).toBe(exit);
    expect(/did\s+not\s+count\s+towards\s+a\s+quorum/.test(ended.stdout)).toBe(follower === 'first');
  },
);
