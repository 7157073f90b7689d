import { spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchDirectory } from '../history/files.ts';
import { entry } from '../promises/ordeal.ts';

function check(cache: string, ...nodeFlags: readonly string[]) {
  const env = { ...process.env, XDG_CACHE_HOME: cache, NODE_DISABLE_COMPILE_CACHE: '' };
  const words = [...nodeFlags, entry, 'check', 'histories/stale-read.jsonl'];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { env, encoding: 'utf8' });
  return { status, stdout, stderr };
}

test('the code cache is reused, is replaced when it cannot be trusted, and never changes the result', () => {
  const cache = scratchDirectory();
  const first = check(cache);
  expect(first).toMatchObject({ status: 1, stderr: '' });
  const file = join(cache, 'ordeal/code', readdirSync(join(cache, 'ordeal/code'))[0]);
  expect(file).toContain(process.version);
  const isReplaced = (...nodeFlags: readonly string[]): boolean => {
    const { ino } = statSync(file);
    expect(check(cache, ...nodeFlags)).toEqual(first);
    return statSync(file).ino !== ino;
  };
  expect(isReplaced()).toBe(false);
  writeFileSync(file, readFileSync(file).fill(7, 5_000, 9_000));
  expect(isReplaced(), 'damaged').toBe(true);
  writeFileSync(file, '');
  expect(isReplaced(), 'empty').toBe(true);
  chmodSync(file, 0o666);
  expect(isReplaced(), 'writable by others').toBe(true);
  expect(isReplaced('--no-opt'), 'rejected by V8').toBe(true);
  expect(check(file), 'no folder can be made').toEqual(first);
});
