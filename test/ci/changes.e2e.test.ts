/** A change is everything since the last commit that passed, in a real repository. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { changesIn } from '../../.ci/changes.mjs';
import { Workplace } from '../promises/ordeal.ts';

const submission = `
  commit() { git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change; }
  git init -q -b main
  echo old > old; commit
  mkdir .ci; git rev-parse HEAD > .ci/base; echo first > 'first é'; commit
  git mv old new; commit`;
const all = ['.ci/base', 'first é', 'new', 'old'];
const mainAt = revision => `git update-ref refs/remotes/origin/main ${revision}`;

test.each([
  ['a clone of main has every commit since the recorded one', mainAt('HEAD'), undefined, all],
  ['so has a repository without a remote', '', undefined, all],
  ['a branch is compared with main', `${mainAt('HEAD~')}; git checkout -qb topic`, undefined, ['new', 'old']],
  ['a fix on main keeps the commits that were pushed before it', mainAt('HEAD~'), undefined, all],
  ['a stray file hides no commit', `${mainAt('HEAD')}; touch stray`, undefined, [...all, 'stray']],
  ['uncommitted files count', 'echo x > new; touch other', 'HEAD', ['new', 'other']],
  ['a base that is missing is no empty change', '', 'no-such-commit', undefined],
  ['nor is a damaged record', 'echo "<<<" > .ci/base', undefined, undefined],
])('%s', (_, more, named, paths) => {
  using place = new Workplace();
  execFileSync('sh', ['-ec', `${submission}\n${more}`], { cwd: place.out });
  expect(changesIn(place.out, named)?.paths).toEqual(paths);
});
