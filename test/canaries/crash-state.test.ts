/** Bugs that only crash states show, from the audit to the replay of its finding. */
import { expect, test } from 'vitest';
import { audit } from '../docker/audit-crash-store.ts';
import { Workplace } from '../promises/ordeal.ts';

test('a correct store passes', async () => {
  using workplace = new Workplace();
  const { exit, stdout } = await audit(workplace, 'correct');
  expect(stdout).toContain('PASS');
  expect(exit).toBe(0);
});

test('a log that is emptied too early is found, and its saved state fails again', async () => {
  using workplace = new Workplace();
  const { exit, stdout } = await audit(workplace, 'truncate-before-snapshot');
  expect(stdout).toContain('Acknowledged writes were lost');
  expect(stdout).toContain('After a crash of all nodes');
  expect(exit).toBe(1);
  const [, plan = ''] = /--plan (\S+)/.exec(stdout) ?? [];
  const again = await workplace.ordeal('run', '--plan', plan);
  expect(again.stderr).not.toContain('records again');
  expect(again.stdout).toContain('Crash state, model');
  expect(again.exit).toBe(1);
});

// A kill at the right moment would show the bug above. This one needs the loss of a call that has returned.
test('a rename without a sync of its directory is lost', async () => {
  using workplace = new Workplace();
  const { exit, stdout } = await audit(workplace, 'no-directory-sync', ['--episodes', '16', '--bail']);
  expect(stdout).toContain('Acknowledged writes were lost');
  expect(exit).toBe(1);
});
