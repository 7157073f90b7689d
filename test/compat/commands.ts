/** Calls the built command, and compares the fields of its results with those of a release. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'vitest';
import { repository } from './releases.ts';
import { report } from './report.ts';

export function node(cwd: string, exit: number, ...words: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  expect(status, `in ${cwd}:\n${stderr}${stdout}`).toBe(exit);
  return stdout;
}

export const ordeal = (cwd: string, exit: number, line: string) =>
  node(cwd, exit, join(repository, 'dist/ordeal.js'), ...line.split(' '));

export async function reported(cwd: string, exit: number, line: string) {
  const { status, stdout, stderr } = await report(cwd, line.split(' '));
  expect(status, `in ${cwd}:\n${stderr}${stdout}`).toBe(exit);
  return stdout;
}

/** `.runs[].verdict: string` for every value that is not null. Results are told apart by their checkers. */
export function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value))
    return [`${path}: array`, ...value.flatMap(each => fieldsOf(each, `${path}[${each?.checker ?? ''}]`))];
  if (typeof value !== 'object') return [`${path}: ${typeof value}`];
  return Object.entries(value ?? {}).flatMap(([key, each]) => fieldsOf(each, `${path}.${key}`));
}

export const missing = (before: string[], now: string[] = []) =>
  [...new Set(before)].filter(name => !now.includes(name));
