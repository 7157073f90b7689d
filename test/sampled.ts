/**
 * Tables of slow tests, of which CI runs a few rows per commit. `.ci/run` sets `ORDEAL_SAMPLE` to the commit; without it, all rows run.
 * `ORDEAL_SAMPLE=all` also runs the rows that need a request, because they take long or need a large image.
 */
import { createHash } from 'node:crypto';

/** Rows are told apart by their JSON, so they should contain no path or other fact of the machine. */
export function sampled<Row>(count: number, rows: readonly Row[]): readonly Row[] {
  const seed = process.env['ORDEAL_SAMPLE'] ?? 'all';
  if (seed === 'all') return rows;
  const place = (row: Row): string =>
    createHash('sha256')
      .update(JSON.stringify([seed, row]))
      .digest('hex');
  return rows.toSorted((left, right) => place(left).localeCompare(place(right))).slice(0, count);
}

/** Whether every test is to run. */
export function runsEverything(): boolean {
  return process.env['ORDEAL_SAMPLE'] === 'all';
}

/** The rows that a variable such as `ORDEAL_STORES` requests: its value, or else `all` if every test is to run. */
export function requested(variable: string): string | undefined {
  return process.env[variable] ?? (runsEverything() ? 'all' : undefined);
}
