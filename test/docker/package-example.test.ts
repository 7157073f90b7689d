/**
 * `examples/ordeal-beanstalkd`, installed from its tarball.
 */
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

const repository = resolve(import.meta.dirname, '../..');
const example = join(repository, 'examples/ordeal-beanstalkd');

test('the example package has fewer than 300 lines', () => {
  const files = [...readdirSync(example).filter(name => /\.js(on)?$/.test(name)), 'image/Dockerfile'];
  expect(files.flatMap(name => readFileSync(join(example, name), 'utf8').split('\n')).length).toBeLessThan(300);
});

describe('its store, workload, fault and reporter work:', () => {
  let workplace: Workplace;
  let cwd: string;
  beforeAll(async () => {
    workplace = new Workplace();
    cwd = join(workplace.out, 'project');
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'package.json'), '{"private": true}');
    const { stdout: tarball } = await execa('npm', ['pack', example, '--offline'], { cwd });
    await execa('npm', ['install', `./${tarball}`, '--offline', '--legacy-peer-deps', '--no-audit'], { cwd });
    symlinkSync(join(repository, 'dist'), join(cwd, 'node_modules/ordeal'));
  });
  afterAll(() => workplace[Symbol.dispose]());

  const ordeal = line => execa('node_modules/ordeal/ordeal.cjs', line.split(' '), { ...workplace.options, cwd });

  test('list', async () => {
    expect((await ordeal('list systems ordeal-beanstalkd')).stdout).toContain('a work queue');
  });

  test('plan', async () => {
    expect((await ordeal('run ordeal-beanstalkd -w jobs --dry-run')).stdout).toContain('1 node, workload jobs');
  });

  test('audit', async () => {
    const flags = '--fault pause-tube --workload jobs --episodes 2 --json --reporter ordeal-beanstalkd';
    const { exitCode, stdout, stderr } = await ordeal(`audit ordeal-beanstalkd ${flags}`);
    expect(exitCode, stderr).toBe(0);
    const [{ faults, workloads }] = JSON.parse(stdout).audits;
    expect(faults.find(({ kind }) => kind === 'pause-tube').effective).toBeGreaterThan(0);
    expect(workloads.find(({ name }) => name === 'jobs').episodes).toBeGreaterThan(0);
    expect(readFileSync(join(cwd, 'ordeal.tap'), 'utf8')).toMatch(/^ok 1 /m);
  });
});
