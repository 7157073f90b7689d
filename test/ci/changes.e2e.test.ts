/** Which files a change has touched, and what CI then selects, in a real repository. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { changesIn, recentCommits } from '../../.ci/changes.mjs';
import { Workplace } from '../promises/ordeal.ts';

/** All commits have one date, since the dates of a clone say nothing about its submissions. */
const submission = `
  commit() { git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change; }
  export GIT_COMMITTER_DATE='2020-01-01T00:00Z' GIT_AUTHOR_DATE='2020-01-01T00:00Z'
  git init -q -b main
  mkdir -p .ci src/store test examples
  cp ${join(import.meta.dirname, '../../.ci')}/*.mjs .ci
  echo ' * @covers src/store' > test/store.test.ts
  touch src/store/store.ts examples/example
  echo old > old; commit
  for each in $(seq ${recentCommits - 2}); do
    printf 'commit refs/heads/main\\ncommitter test <test@example.com> 1577836800 +0000\\ndata 0\\n'
    [ $each != 1 ] || echo 'from refs/heads/main^0'
  done | git fast-import --quiet
  echo first > 'first é'; commit
  git mv old new; commit`;
const recent = ['first é', 'new', 'old'];
const mainAt = revision => `git update-ref refs/remotes/origin/main ${revision}`;
const branch = 'git checkout -qb topic';
const shallow = 'git rev-parse HEAD > .git/shallow';

function repository(more) {
  const place = new Workplace();
  execFileSync('sh', ['-ec', `${submission}\n${more}`], { cwd: place.out });
  return place;
}

test.each([
  ['a clone of main has the recent commits', mainAt('HEAD'), undefined, recent, true],
  ['so has a repository without a remote', '', undefined, recent, true],
  ['and a branch without one', branch, undefined, recent, true],
  ['and a branch without changes', `${mainAt('HEAD')}; ${branch}`, undefined, recent, true],
  ['a branch is compared with main', `${mainAt('HEAD~')}; ${branch}`, undefined, ['new', 'old'], false],
  ['a fix on main keeps the commits that were pushed before it', mainAt('HEAD~'), undefined, recent, true],
  ['a stray file hides no commit', `${mainAt('HEAD')}; touch stray`, undefined, [...recent, 'stray'], true],
  ['uncommitted files count', 'echo x > new; touch other', 'HEAD', ['new', 'other'], false],
  ['a base that is missing is no empty change', '', 'no-such-commit', undefined, undefined],
  ['nor is a shallow clone', shallow, undefined, undefined, undefined],
])('%s', (_, more, named, paths, isGuess) => {
  using place = repository(more);
  const changes = changesIn(place.out, named);
  expect([changes?.paths, changes?.isGuess]).toEqual([paths, isGuess]);
});

const follow = "git mv src/old src/new; sed -i 's|/old/|/new/|' src/a.ts";

test.each([
  ['a move', 'git mv src/a.ts src/b.ts', true],
  ['a move to another folder', "mkdir src/b; git mv src/a.ts src/b; sed -i 's|[.]/old|../old|' src/b/a.ts", true],
  ['following a moved folder', follow, true],
  ['and breaking the line', `${follow}; sed -i "s|('src/new/image')|(\\n  'src/new/image',\\n)|" src/a.ts`, true],
  ['an import of a file that has not moved', "sed -i 's|[.]/old/|./other/|' src/a.ts", false],
  ['the image of another store', "sed -i 's|old/image|other/image|' src/a.ts", false],
  ['a move with an edit', `${follow}; sed -i 's|1|2|' src/a.ts`, false],
  ['a space in a text', `${follow}; sed -i 's|ERR |ERR|' src/a.ts`, false],
  ['a mode', 'chmod +x src/a.ts', false],
  ['a link to nothing', 'rm src/a.ts; ln -s nothing src/a.ts; commit; ln -sf other src/a.ts', false],
])('whether %s only follows renames', (_, edit, isMoved) => {
  const source = "import { x } from './old/x.ts';\nconst some = [1, 'ERR '];\npackageFile('src/old/image');";
  const files =
    'for s in old other; do mkdir -p src/$s/image; echo $s >src/$s/x.ts; echo $s$s >src/$s/image/file; done';
  using place = repository(`${files}; echo "${source}" > src/a.ts; commit; ${edit}`);
  const { paths, moved } = changesIn(place.out, 'HEAD');
  expect(paths).toContain('src/a.ts');
  expect(moved.includes('src/a.ts')).toBe(isMoved);
});

test.each([
  ['a known base leaves out a test file', '', 'HEAD', false, false],
  ['on main, every test file runs', '', '', true, false],
  ['without history, so does every row', shallow, '', true, true],
  ['and with a base that is missing', '', 'no-such-commit', true, true],
])('%s', (_, more, base, isSelected, isChanged) => {
  using place = repository(more);
  const env = { ...process.env, ORDEAL_BASE: base, ORDEAL_TESTS: '' };
  execFileSync(process.execPath, ['.ci/affected.mjs', '.git'], { cwd: place.out, env, stdio: 'pipe' });
  const lists = (name, path) => readFileSync(join(place.out, '.git', name), 'utf8').includes(`${path}\n`);
  expect(lists('selected', 'test/store.test.ts')).toBe(isSelected);
  expect(lists('changed', 'src/store/store.ts')).toBe(isChanged);
});
