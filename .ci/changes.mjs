/**
 * The files that a change has touched.
 *
 * A branch is compared with main, which has passed CI. On main, git cannot tell which commits have passed, and neither dates nor
 * `origin/main` say where a submission began. So the change is taken to be the last commits, and no test file is left out for it.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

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

/** The files in which only paths have changed: their own, or those that they name. A wrong path fails the type check or a quick test. */
function movedSince(root, base) {
  const listing =
    git(root, ['diff', '--name-status', '--find-renames=30%', '-l0', '--diff-filter=MR', '-z', base]) ?? '';
  return Array.from(listing.matchAll(/M\0([^\0]+)\0|R\d+\0([^\0]+)\0([^\0]+)\0/g)).flatMap(match => {
    const [, edited, before = edited, after = edited] = match;
    const texts = [git(root, ['show', `${base}:${before}`]) ?? '', readFileSync(join(root, after), 'utf8')];
    return withoutPaths(texts[0]) === withoutPaths(texts[1]) ? [before, after] : [];
  });
}

/** A longer path also makes the formatter break its line, and sort the imports anew. */
function withoutPaths(text) {
  const bare = text
    .replaceAll(/^import [^;]* from '\.[^']*';\n|^.* @covers .*\n/gm, '')
    .replaceAll(/(\.\.\/|\bsrc\/|compiledFile\(')([\w.-]+\/)*/g, '');
  return /^\/\*\*/.test(text) ? bare.replaceAll(/,(?=\s*[}\])])|\n\s*|(?<=\W) | (?=\W)/g, '') : bare;
}

/** The clone may belong to another user. */
function git(cwd, words) {
  const { status, stdout } = spawnSync('git', ['-c', 'safe.directory=*', ...words], { cwd, encoding: 'utf8' });
  return status === 0 ? stdout : null;
}
