/**
 * Follows docs/getting-started with the commands and the fix that its pages show, in a project outside the repository.
 * It starts at chapter 2: `.ci/run` has the two runs of chapter 1.
 *
 * By default the build is linked and long steps are shortened. With `ORDEAL_TUTORIAL` set to a tarball or a Git URL, that is
 * installed, and all chapters run as written.
 *
 * @covers src/cli src/audit src/journal src/verdict src/diagnosis src/orchestrator docs/getting-started examples/tutorial
 */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { present } from '../../src/base/assert.ts';
import { loadBugs } from '../../src/config/bugs/read-bug.ts';
import { writeBug } from '../../src/config/bugs/write-bug.ts';
import type { Plan } from '../../src/run/plan.ts';
import { Workplace } from '../promises/ordeal.ts';
import { findingPlan } from '../../src/journal/finding-plan.ts';
import { runDirectory } from '../../src/run/run-directory.ts';

const repository = resolve(import.meta.dirname, '../..');
const source = process.env.ORDEAL_TUTORIAL;
const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');

function blocks(chapter: string, language: string): readonly string[] {
  const page = read(repository, 'docs/getting-started', `${chapter}.md`);
  return Array.from(page.matchAll(/^```(\w*)\n(.*?)^```/gms)).flatMap(([, name, code = '']) =>
    name === language ? [code] : [],
  );
}

function shortened(command: string): string {
  return command
    .replace(/--budget \w+/, '--runs 1 --jobs 2 .ordeal/latest')
    .replace('ordeal run', '$& --time-limit 3s --seed 1')
    .replace('npx ordeal', 'node_modules/ordeal/ordeal.cjs');
}

/** Stands in for the shrinking that there is no time for. */
function keepFirstFault(file: string): void {
  const plan = JSON.parse(read(file)) as Plan;
  const first = present(plan.schedule[0]);
  writeFileSync(file, JSON.stringify({ ...plan, schedule: [first], timeLimitMs: first.endMs + 1_000 }));
}

test('the tutorial leads from a lost write to a passing gate', { timeout: 1_800_000 }, async () => {
  using workplace = new Workplace();
  const project = join(workplace.out, 'kv');
  const follow = async (commands: readonly string[], cwd = project): Promise<string> => {
    let output = '';
    for (const command of commands) {
      const options = { ...workplace.options, cwd, all: true, stdin: 'ignore' } as const;
      const { exitCode, all } = await execa('sh', ['-ec', source ? command : shortened(command)], options);
      expect(exitCode, command + all).toBe(Number(/# exits with (\d+)/.exec(command)?.[1] ?? 0));
      output += `${all}\n`;
    }
    return output;
  };

  if (source) {
    const [install, ...runs] = blocks('1-first-run', 'sh');
    await follow([present(install).replace(/\/path\/to\/\S+/, '"$ORDEAL_TUTORIAL"')], workplace.out);
    await follow(runs);
  } else {
    mkdirSync(join(project, 'node_modules'), { recursive: true });
    symlinkSync(join(repository, 'dist'), join(project, 'node_modules/ordeal'));
  }

  await follow(blocks('2-describe', 'sh'));
  expect(parse(read(project, 'ordeal.yaml'))).toMatchObject(parse(present(blocks('2-describe', 'yaml')[0])));

  expect(await follow(blocks('3-audit', 'sh'))).toMatch(/crash +✗/);

  const clues = await follow(blocks('4-debug', 'sh'));
  expect(clues).toMatch(/exit code 137.*recovered 0 keys/s);
  expect(clues).toMatch(/ 0 .*\blog$/m);

  const [accept, ...confirm] = blocks('5-fix', 'sh');
  if (!source) keepFirstFault(findingPlan(runDirectory(join(project, '.ordeal/latest')), null));
  await follow([present(accept)]);
  const bug = () => present(loadBugs(join(project, 'ordeal-bugs')).find(({ name }) => name === 'lost-log'));
  expect(bug().causes[0]?.symptoms).toContain('lost-write');
  // A plan that was tried only once needs dozens of passes.
  if (!source)
    writeBug(bug().file, { causes: bug().causes.map(cause => ({ ...cause, rate: { failed: 10, runs: 10 } })) });
  const [buggy, fixed] = ['4-debug', '5-fix'].map(chapter => blocks(chapter, 'python')[0]);
  writeFileSync(join(project, 'store.py'), read(project, 'store.py').replace(present(buggy), present(fixed)));
  await follow(confirm);
  expect(bug().status).toBe('fixed');

  expect(await follow(blocks('6-ci', 'sh'))).toContain('lost-log');
  expect(read(project, 'results.xml')).toContain('<testcase');
});
