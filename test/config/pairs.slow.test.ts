/** The pairs of published bugs are seldom run, so nothing else notices when a setting, a task or a fault changes under them. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { planRun } from '../../src/config/plan/plan-run.ts';
import { loadRunFile } from '../../src/config/run-file.ts';

const folder = join(import.meta.dirname, '../../bench/pairs');

test.each(readdirSync(folder).filter(name => name.endsWith('.yaml')))('each case of %s has a plan', async name => {
  const { cases } = loadRunFile(join(folder, name), { environment: {} });
  expect(cases[0].name).toBe('buggy');
  for (const { request } of cases) {
    const { plan } = await planRun(request);
    expect(plan.schedule.length > 0).toBe(request.nemesis[0] !== 'none');
  }
});
