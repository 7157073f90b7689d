import { mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createOwnFolder, removeIfOwn, uniqueFolder } from '../../src/base/own-folder.ts';

function decoyIn(parent: string): string {
  const path = join(parent, 'decoy');
  mkdirSync(path);
  writeFileSync(join(path, 'file'), '');
  return path;
}

test('an existing folder is neither taken over nor deleted, not even through a link in an own one', () => {
  using root = uniqueFolder(join(tmpdir(), 'ordeal-test-'));
  const decoy = decoyIn(root.path);
  expect(() => createOwnFolder(decoy)).toThrow(expect.objectContaining({ code: 'EEXIST' }));
  removeIfOwn(decoy);
  const { path } = createOwnFolder(join(root.path, 'own'));
  symlinkSync(decoy, join(path, 'link'));
  removeIfOwn(path);
  expect(readdirSync(root.path, { recursive: true })).toEqual(['decoy', join('decoy', 'file')]);
});

test.each([
  ['folder', renameSync],
  ['link', symlinkSync],
])('a %s that has replaced an own folder is left alone', (_, replace) => {
  using root = uniqueFolder(join(tmpdir(), 'ordeal-test-'));
  const own = createOwnFolder(join(root.path, 'own'));
  renameSync(own.path, join(root.path, 'moved'));
  replace(decoyIn(root.path), own.path);
  own.keepOnly([]);
  own[Symbol.dispose]();
  expect(readdirSync(own.path)).toEqual(['file']);
});
