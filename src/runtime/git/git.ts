/** Runs git without the user's hooks, and asks it which commit a folder has. */
import { spawnSync } from 'node:child_process';
import type { Commit } from '../../base/commit.ts';
import { cut } from '../../base/text.ts';

export interface GitResult {
  readonly isOk: boolean;
  readonly output: string;
  readonly error: string;
}

/** Inside a hook, these would point git at the user's checkout from any folder. */
export const outsideHooks = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };

export function git(folder: string, words: readonly string[]): GitResult {
  const options = ['--no-optional-locks', '-c', 'core.hooksPath=/dev/null', '-c', 'log.showSignature=false'];
  const { status, stdout, stderr, error } = spawnSync('git', [...options, ...words], {
    cwd: folder,
    env: { ...process.env, ...outsideHooks },
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (error) return { isOk: false, output: '', error: `cannot start git: ${error.message}` };
  return { isOk: status === 0, output: stdout.trim(), error: stderr.trim() };
}

/** Empty if git does not know the revision. */
export function commitAt(folder: string, revision: string): Commit {
  const found = git(folder, ['rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`]);
  if (!found.isOk) return {};
  return { commit: found.output, subject: cut(git(folder, ['log', '-1', '--format=%s', found.output]).output, 100) };
}

/** `named` wins over the checkout. As in `git describe --dirty`, untracked files are no change. */
export function commitIn(folder: string, named: string | undefined): Commit {
  const head = commitAt(folder, 'HEAD');
  const chosen = named === undefined ? head : { commit: named, ...commitAt(folder, named) };
  if (head.commit === undefined || chosen.commit !== head.commit) return chosen;
  return { ...head, isDirty: git(folder, ['status', '--porcelain', '--untracked-files=no']).output !== '' };
}
