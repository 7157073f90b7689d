/**
 * One setting changes the verdict: each file of `test/toggles` has a case that must fail with a certain anomaly, and one that must
 * pass.
 *
 * A run of the tests takes those of changed stores. `ORDEAL_TOGGLES=all`, or names such as `t1,t7`, takes these instead. `npx ordeal run test/toggles`
 * reproduces all as well.
 *
 * A failing case must not need a busy host. Hold its window open with a fault (see `toggle-faults/`), or let clients overlap with `rate: 0`.
 * If neither is possible, give the reason in a line `# Probabilistic: ...`. Such a toggle runs only on request. It may miss its finding,
 * which is printed; its safe case must pass all the same.
 *
 * @covers src/system src/client src/workloads src/fault test/toggles src/stores
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { present } from '../../src/base/assert.ts';
import { descriptionOf } from '../../src/config/systems.ts';
import { Workplace } from '../promises/ordeal.ts';
import { requested } from '../requested.ts';
import { clusterFolderOf } from '../stores/folder-of.ts';
import { type Candidate, chosen, isCompiled } from './changed-stores.ts';

const folder = fileURLToPath(new URL('../toggles', import.meta.url));
const named = requested('ORDEAL_TOGGLES');

interface Case {
  readonly system?: string;
  readonly workload?: string;
  readonly settings?: object;
}

interface Pair extends Case {
  readonly cases: readonly Case[];
}

const toggles = readdirSync(folder).flatMap((file): readonly Candidate[] => {
  const { cases, ...common } = pairIn(file);
  const all = [common, ...cases];
  const compiles = ({ system = common.system, settings }: Case): boolean =>
    isCompiled(present(descriptionOf({ name: present(system), bugs: [] })), { ...common.settings, ...settings });
  if (named === undefined && (isProbabilistic(file) || cases.some(compiles))) return [];
  const source = all.flatMap(({ system }) => (system === undefined ? [] : [clusterFolderOf(system)]));
  return [{ name: file, source: [`test/toggles/${file}`, ...source] }];
});

const longestMs = 600_000;

test.each(chosen(toggles, { usual: 't1-redis-persistence.yaml', named }))('%s', { timeout: longestMs }, async file => {
  using workplace = new Workplace();
  const { exit, stdout, stderr } = await workplace.ordeal('run', join(folder, file), '--json');
  const surprises = JSON.parse(stdout).runs.filter(({ asExpected }) => !asExpected);
  const isMiss = surprises.length > 0 && surprises.every(({ verdict }) => verdict === 'pass');
  if (isMiss && isProbabilistic(file)) console.warn(`${file} missed its finding this time`);
  else expect(exit, stderr).toBe(0);
});

function pairIn(file: string): Pair {
  return parse(readFileSync(join(folder, file), 'utf8'), { schema: 'failsafe' }) as Pair;
}

function isProbabilistic(file: string): boolean {
  return /^# Probabilistic: /m.test(readFileSync(join(folder, file), 'utf8'));
}
