/** Rows of slow tests that run only on request, or when their own source changes. `ORDEAL_TESTS=all` requests all of them. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { expect } from 'vitest';

/** Whether every test is to run. */
export function runsEverything(): boolean {
  return process.env['ORDEAL_TESTS'] === 'all';
}

/** The rows that a variable such as `ORDEAL_STORES` requests: its value, or else `all` if every test is to run. */
export function requested(variable: string): string | undefined {
  return process.env[variable] ?? (runsEverything() ? 'all' : undefined);
}

/** Whether the change that `.ci/run` is testing has a file that begins with one of these paths. */
export function isChanged(paths: readonly string[]): boolean {
  const list = process.env['ORDEAL_CHANGED'];
  const changed = list === undefined ? [] : readFileSync(list, 'utf8').split('\n');
  return changed.some(file => paths.some(path => file.startsWith(path)));
}

/** Whether that change has the test file that is being loaded. */
export function isEdited(): boolean {
  return isChanged([relative(process.cwd(), expect.getState().testPath!)]);
}

/** For a table of stores, examples or transports. In CI, the first row always runs, and the others when their source or the test changes. */
export function affectedRows<Row>(rows: readonly Row[], sourceOf: (row: Row) => readonly string[]): readonly Row[] {
  if (runsEverything() || process.env['ORDEAL_CHANGED'] === undefined || isEdited()) return rows;
  return rows.filter((row, at) => at === 0 || isChanged(sourceOf(row)));
}
