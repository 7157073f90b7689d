/** Builds the newest frozen release from git, so the clone must have its commit. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { recorded, releases, repository } from '../releases.ts';

async function lastRelease() {
  const pinned = releases
    .map(release => recorded(release, '..'))
    .filter(folder => existsSync(join(folder, 'commit')))
    .map(folder => ({ folder, commit: readFileSync(join(folder, 'commit'), 'utf8').trim() }));
  const commits = pinned.map(({ commit }) => commit);
  const { stdout } = await execa('git', ['rev-list', '--topo-order', '-1', ...commits], { cwd: repository });
  return pinned[commits.indexOf(stdout)]!;
}

test('results differ from those of the last release only where the changelog says so', async ({ signal }) => {
  const { folder, commit } = await lastRelease();
  const words = ['compare.mjs', commit, repository, '--corrections', join(folder, 'corrections.yaml')];
  const options = { cwd: import.meta.dirname, cancelSignal: signal, reject: false };
  const { exitCode, stdout, stderr } = await execa(process.execPath, words, options);
  expect(exitCode, `${stderr}\n${stdout}`).toBe(0);
}, 1_200_000);
