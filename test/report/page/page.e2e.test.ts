import { spawnSync } from 'node:child_process';
import { closeSync, constants, lstatSync, openSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeWhole } from '../../../src/report/page/page.ts';
import { scratchDirectory } from '../../history/files.ts';

test('a page replaces a file, and goes through a link or a pipe without replacing it', () => {
  const folder = scratchDirectory();
  const [file, link, pipe] = ['file', 'link', 'pipe'].map(name => join(folder, name)) as [string, string, string];
  writeFileSync(file, 'an older page');
  writeWhole(file, 'a page');
  expect(readFileSync(file, 'utf8')).toBe('a page');

  symlinkSync(file, link);
  writeWhole(link, 'another page');
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(readFileSync(file, 'utf8')).toBe('another page');

  spawnSync('mkfifo', [pipe]);
  const reader = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
  writeWhole(pipe, 'a page');
  closeSync(reader);
  expect(lstatSync(pipe).isFIFO()).toBe(true);
});
