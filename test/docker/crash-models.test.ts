/**
 * The rules of crash states against real power losses. Like the fault `power-loss`, this needs root and loop devices.
 */
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';

async function bench(name, ...flags) {
  const { stdout } = await execa(process.execPath, [
    join(import.meta.dirname, '../../bench/crash-states', name),
    ...flags,
  ]);
  return JSON.parse(stdout);
}

test('ext4 leaves only names that the rules allow', async () => {
  const { allowed, lostNames } = await bench('power-loss.mjs', '--fs', 'ext4', '--trials', '30');
  expect(allowed).toBe(30);
  expect(lostNames).toBeGreaterThan(0);
});

describe('random programs under the wrapper', () => {
  let result;
  beforeAll(async () => {
    result = await bench('programs.mjs', '--trials', '40');
  }, 300_000);

  test('leave only states that the model allows', () => {
    expect(result.allowed).toBe(40);
  });

  test('suffer no kind of loss that the search does not offer', () => {
    const kinds = Object.keys(result.observed);
    expect(kinds).toEqual(
      expect.arrayContaining(['torn file', 'one file before another', 'early page of a mapped file']),
    );
    expect(kinds.filter(kind => !result.offered[kind])).toEqual([]);
  });
});
