/** The plans and audits that each release stored run again with the built package. */
import { describe, expect, test } from 'vitest';
import { fieldsOf, missing, ordeal, reported } from './commands.ts';
import { readJson, recorded, releases, releasesWith, workspace } from './releases.ts';

/** Runs the failing plan of a release, and its regression plan if it has one. Returns the directory of the former's run. */
function runPlans(cwd: string, release: string): string {
  const line = 'run --plan runs/lost-element/plan.json';
  if (!releasesWith('regressions').includes(release)) {
    ordeal(cwd, 1, line);
    return '.ordeal/latest';
  }
  const now = JSON.parse(ordeal(cwd, 1, `${line} --regressions regressions --json`));
  expect(missing(fieldsOf(readJson(cwd, 'run-result.json')), fieldsOf(now))).toEqual([]);
  expect(now.runs).toMatchObject([{ verdict: 'fail' }, { verdict: 'fail' }]);
  return now.runs.find(({ name }) => !name.startsWith('regression')).directory;
}

test.each(releases)('the plans of %s fail again, and the new results have all the old fields', async release => {
  const cwd = workspace(release);
  const directory = runPlans(cwd, release);
  for (const file of ['verdict.json', 'plan.json', 'host.json', 'environment.json']) {
    const now = readJson(cwd, directory, file);
    // 0.1.0 reported a recovery time even without a fault to recover from.
    const before = fieldsOf(readJson(cwd, 'runs/lost-element', file)).filter(field => !field.includes('.recoveryMs'));
    expect(missing(before, fieldsOf(now))).toEqual([]);
    expect(now.version).toBeTypeOf('number');
  }
  await reported(cwd, 1, 'runs .ordeal --exit-code');
  await reported(cwd, 0, 'runs/passing --exit-code');
});

describe('an audit', () => {
  const line = 'audit lossy.yaml -w g-set --episodes 1 --bail --json';

  test('has all the fields of every release', () => {
    const now = JSON.parse(ordeal(workspace('0.1.0'), 1, line));
    const before = releasesWith('audit').flatMap(release => fieldsOf(readJson(recorded(release, 'audit-result.json'))));
    expect(missing(before, fieldsOf(now))).toEqual([]);
  });

  test.each(releasesWith('audit'))('of %s still fails, and is the baseline of a new one', async release => {
    const cwd = workspace(release);
    expect(await reported(cwd, 1, 'audit --format markdown --exit-code')).toContain('durability');
    const now = JSON.parse(ordeal(cwd, 1, `${line} --baseline audit`));
    // The replay of the baseline ends it, so its search has no time to report.
    const before = fieldsOf(readJson(cwd, 'audit-result.json')).filter(
      field => !/^\.audits\[]\.(time|sources)\b/.test(field),
    );
    expect(missing(before, fieldsOf(now))).toEqual([]);
  });
});
