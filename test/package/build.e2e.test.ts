/**
 * The first `npx ordeal` in a clone links the clone into the cache of npm, and npm then runs the script `prepare`.
 */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

test('npx does not build a clone again', async () => {
  using workplace = new Workplace();
  // It has no source, so a build would fail.
  const clone = join(workplace.out, 'clone');
  for (const file of ['package.json', 'scripts/build.mjs', 'scripts/bundle', 'scripts/declarations.mjs'])
    cpSync(file, join(clone, file), { recursive: true });
  for (const folder of ['dist', 'node_modules']) mkdirSync(join(clone, folder));
  symlinkSync(resolve('node_modules/esbuild'), join(clone, 'node_modules/esbuild'));
  writeFileSync(join(clone, 'dist/package.json'), '{}');
  writeFileSync(join(clone, 'dist/ordeal.cjs'), '#!/bin/sh\necho as it was built\n', { mode: 0o755 });
  const { stdout } = await execa('npx', ['--offline', '--cache', join(workplace.out, 'cache'), 'ordeal'], {
    cwd: clone,
  });
  expect(stdout).toBe('as it was built');
});
