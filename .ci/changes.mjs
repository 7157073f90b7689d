/**
 * The files that a change has touched.
 *
 * A branch is compared with main, which has passed CI. On main, git cannot tell which commits have passed, and neither dates nor
 * `origin/main` say where a submission began. So the change is taken to be the last commits, and no test file is left out for it.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { followsRenames, renamesIn } from './renames.mjs';

/** About one large submission. Each commit more may bring the tests of another store, and all of those take hours. */
export const recentCommits = 100;

/**
 * @param {string} root
 * @param {string | undefined} named The base that the user gave.
 * @returns {{ base: string, isGuess: boolean, paths: string[], moved: string[] } | null} Null if the base is not in this clone.
 */
export function changesIn(root, named) {
  if (named) return changesSince(root, named);
  const isBranch = !['main', ''].includes(git(root, ['branch', '--show-current'])?.trim() ?? '');
  const known = isBranch ? changesSince(root, 'origin/main') : null;
  // A branch without changes may be main under another name.
  if (known && known.paths.length > 0) return known;
  const recent = changesSince(root, recentRelease(root) ?? `HEAD~${recentCommits}`);
  return recent && { ...recent, isGuess: true };
}

/** A release has passed CI, so the commits before it are not part of the change. `test/compat` has a folder for each. */
function recentRelease(root) {
  const frozen = git(root, ['ls-tree', '--name-only', 'HEAD:test/compat'])?.split('\n') ?? [];
  const recent = git(root, ['rev-list', '--first-parent', `--max-count=${recentCommits}`, 'HEAD'])?.split('\n') ?? [];
  return recent.find(commit => frozen.includes(commit.slice(0, 8)) && commit !== '');
}

function changesSince(root, revision) {
  const base = git(root, ['merge-base', revision, 'HEAD'])?.trim();
  if (!base) return null;
  const edited = git(root, ['diff', '--name-only', '--no-renames', '-z', base]);
  const added = git(root, ['ls-files', '--others', '--exclude-standard', '-z']);
  if (edited === null || added === null) return null;
  return { base, isGuess: false, paths: (edited + added).split('\0').filter(Boolean), moved: movedSince(root, base) };
}

/** The files that were only renamed, or only follow the renames of others. */
function movedSince(root, base) {
  const listing = git(root, ['diff', '--raw', '--find-renames=30%', '-l0', '--diff-filter=MR', '-z', base]) ?? '';
  const entries = listing.matchAll(/:(\d+) (\d+) \S+ \S+ (?:M\0([^\0]+)|R\d+\0([^\0]+)\0([^\0]+))\0/g);
  const pairs = Array.from(entries, ([, oldMode, mode, edited, before = edited, after = edited]) => {
    return { before, after, isPlain: oldMode === mode && mode.startsWith('100') };
  });
  const renames = renamesIn(pairs);
  return pairs.flatMap(({ before, after, isPlain }) => {
    if (!isPlain) return [];
    const old = { path: before, text: git(root, ['show', `${base}:${before}`], 'latin1') ?? '' };
    const current = { path: after, text: readFileSync(join(root, after), 'latin1') };
    return followsRenames(old, current, renames) ? [before, after] : [];
  });
}

/** The clone may belong to another user. */
function git(cwd, words, encoding = 'utf8') {
  const { status, stdout } = spawnSync('git', ['-c', 'safe.directory=*', ...words], { cwd, encoding });
  return status === 0 ? stdout : null;
}
