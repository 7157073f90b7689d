/** Crash states of a store in one container, from the audit to the replay of its finding. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';
import { sampled } from '../sampled.ts';

const fixture = join(import.meta.dirname, 'crash-store');

function audit(workplace: Workplace, variant: string) {
  const file = join(workplace.out, 'store.yaml');
  const text = readFileSync(join(fixture, 'ordeal.yaml'), 'utf8');
  writeFileSync(file, text.replace('build: .', `build: ${fixture}`).replace('VARIANT: correct', `VARIANT: ${variant}`));
  return workplace.ordeal('audit', file, '--fault', 'crash-state', '--episodes', '6', '--jobs', '1', '--seed', '1');
}

const cases = {
  async 'a correct store passes'(workplace: Workplace) {
    const { exit, stdout } = await audit(workplace, 'correct');
    expect(stdout).toContain('PASS');
    expect(exit).toBe(0);
  },

  async 'a log that is emptied too early is found, and its saved state fails again'(workplace: Workplace) {
    const { exit, stdout } = await audit(workplace, 'truncate-before-snapshot');
    expect(stdout).toContain('Acknowledged writes were lost');
    expect(stdout).toContain('After a crash of all nodes');
    expect(exit).toBe(1);
    const [, plan = ''] = /--plan (\S+)/.exec(stdout) ?? [];
    const again = await workplace.ordeal('run', '--plan', plan);
    expect(again.stderr).not.toContain('records again');
    expect(again.stdout).toContain('Crash state, model');
    expect(again.exit).toBe(1);
  },

  async 'a store with state outside its data folder is not covered'(workplace: Workplace) {
    const { exit, stdout } = await audit(workplace, 'outside');
    expect(stdout).toContain('keeps state outside its data folder');
    expect(exit).toBe(3);
  },

  async 'nor is one that never syncs that state'(workplace: Workplace) {
    const { exit, stdout } = await audit(workplace, 'outside-unsynced');
    expect(stdout).toContain('changes files outside its data folder');
    expect(exit).toBe(3);
  },

  async 'a file outside the data folder that is never read does no harm'(workplace: Workplace) {
    expect((await audit(workplace, 'outside-log')).exit).toBe(0);
  },
};

test.each(sampled(1, Object.keys(cases)))('%s', async name => {
  using workplace = new Workplace();
  await cases[name](workplace);
});
