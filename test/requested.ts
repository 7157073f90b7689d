/** Rows of slow tests that run only on request, because they need a large image. `ORDEAL_TESTS=all` requests all of them. */

/** Whether every test is to run. */
export function runsEverything(): boolean {
  return process.env['ORDEAL_TESTS'] === 'all';
}

/** The rows that a variable such as `ORDEAL_STORES` requests: its value, or else `all` if every test is to run. */
export function requested(variable: string): string | undefined {
  return process.env[variable] ?? (runsEverything() ? 'all' : undefined);
}
