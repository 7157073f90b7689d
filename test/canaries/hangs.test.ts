/** Stores that hang when an audit's budget is about to end. Each needs longer after it than a healthy store ever does. */
import { join } from 'node:path';
import { test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

const node = join(import.meta.dirname, 'store/maelstrom.mjs');

test.concurrent.for([
  { bug: 'deadlock', exit: 1, recovery: 'violated' },
  { bug: 'locked-log', exit: 1, recovery: 'violated' },
  { bug: 'slow-recovery', exit: 0, recovery: 'held' },
])('an audit outlasts its budget for a store with a $bug', async ({ bug, exit, recovery }, { expect }) => {
  using place = new Workplace();
  const load = '--workload g-set --nodes 2 --rate 50 --fault kill-all --timeout 1s --seed 1 --jobs 1';
  const flags = `${load} --converge-within 6s --for 3s`;
  const { stdout, stderr, ...ended } = await place.ordeal(
    ...['audit', '--bin', `node '${node}' set ${bug}`, ...flags.split(' '), '--json'],
  );
  expect(ended.exit, stderr).toBe(exit);
  const { cells } = JSON.parse(stdout).audits[0];
  expect(cells).toContainEqual(expect.objectContaining({ guarantee: 'recovery', family: 'crash', state: recovery }));
  if (exit === 1) expect(stderr).toContain('the store has not recovered');
});
