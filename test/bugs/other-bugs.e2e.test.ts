/**
 * Bugs that must not pass behind an accepted one, or without a word, through the command line.
 */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Project } from './project.ts';

function projectWith(store, configuration) {
  const project = new Project();
  copyFileSync(join(import.meta.dirname, 'stores', store), project.path('store.cjs'));
  writeFileSync(project.path('ordeal.yaml'), `nodes: 1\nworkload: rw-kv\n${configuration}\n`);
  return project;
}

test('a loss of old keys is a new bug, although the loss of the newest writes was accepted', async () => {
  using project = projectWith('late-log.cjs', 'bin: node store.cjs\nfault: kill.yaml\ntime-limit: 3s\ncold-keys: 100');
  const steps = '[wait: 2s, {fault: kill, target: one, for: 200ms}, wait: 1m]';
  writeFileSync(project.path('kill.yaml'), `hypothesis: Writes survive a kill.\nsteps: ${steps}\n`);
  await project.ordeal(1, 'run --seed 1');
  const [{ causes }] = await project.accept();
  expect(causes[0].reach).toBeLessThan(30);
  await project.ordeal(0, 'run --seed 2');
  writeFileSync(project.path('drops-old-keys'), '');
  expect((await project.ordeal(1, 'run --seed 3')).all).toContain('this is not the known bug');
}, 400_000);

test('a helper that dies of a fatal signal fails the run, and any other mention of the signal is a note', async () => {
  using project = projectWith(
    'aborting-helper.cjs',
    'bin: node store.cjs "was terminated by"\nfault: none\ntime-limit: 2s',
  );
  await project.ordeal(1, 'run');
  project.edit('ordeal.yaml', '"was terminated by"', 'got');
  expect((await project.ordeal(0, 'run')).all).toContain('flusher got SIGSEGV');
}, 200_000);
