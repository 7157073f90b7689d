/**
 * The rules of crash states against real power losses. Like the fault `power-loss`, this needs root and loop devices.
 *
 * @covers src/run/crash-states src/runtime/docker/points src/runtime/docker/pod
 */
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';

const bench = join(import.meta.dirname, '../../bench/crash-states/power-loss.mjs');

test.each([1, 2, 3])('ext4 leaves only states that the rules allow, seed %d', async seed => {
  const { stdout } = await execa(process.execPath, [bench, '--fs', 'ext4', '--trials', '15', '--seed', `${seed}`]);
  const { allowed, lostNames } = JSON.parse(stdout);
  expect(allowed).toBe(15);
  expect(lostNames).toBeGreaterThan(0);
});
