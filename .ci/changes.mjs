/**
 * The files that differ from the last commit that is known to have passed CI.
 *
 * A submission has many commits, and a fix adds one more. The base stays the same for all of them, so the fix gets the tests that failed.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * @param {string} root
 * @param {string | undefined} named The base that the user gave.
 * @returns {{ base: string, paths: string[], moved: string[] } | null} Null if the base is not in this clone.
 */
export function changesIn(root, named) {
  if (named) return changesSince(root, named);
  const isBranch = !['main', ''].includes(git(root, ['branch', '--show-current'])?.trim() ?? '');
  if (isBranch) return changesSince(root, 'origin/main');
  // Git cannot tell which commits of main have passed. If this file is outdated, more tests run.
  const recorded = join(root, '.ci/base');
  return existsSync(recorded) ? changesSince(root, readFileSync(recorded, 'utf8').trim()) : null;
}

function changesSince(root, revision) {
  const base = git(root, ['merge-base', revision, 'HEAD'])?.trim();
  if (!base) return null;
  const edited = git(root, ['diff', '--name-only', '--no-renames', '-z', base]);
  const added = git(root, ['ls-files', '--others', '--exclude-standard', '-z']);
  if (edited === null || added === null) return null;
  const moved = git(root, ['diff', '--name-only', '--find-renames=100%', '--diff-filter=R', '-z', base]) ?? '';
  return { base, paths: (edited + added).split('\0').filter(Boolean), moved: moved.split('\0') };
}

/** The clone may belong to another user. */
function git(cwd, words) {
  const { status, stdout } = spawnSync('git', ['-c', 'safe.directory=*', ...words], { cwd, encoding: 'utf8' });
  return status === 0 ? stdout : null;
}
