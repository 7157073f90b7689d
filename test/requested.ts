/** Rows of slow tests that run only on request. `ORDEAL_TESTS=all` requests all of them, as the full tier does. */

/** Whether every test is to run. */
export function runsEverything(): boolean {
  return process.env['ORDEAL_TESTS'] === 'all';
}

/** The rows that a variable such as `ORDEAL_STORES` requests: its value, or else `all` if every test is to run. */
export function requested(variable: string): string | undefined {
  return process.env[variable] ?? (runsEverything() ? 'all' : undefined);
}

/** `wanted` is `all`, or names up to a hyphen, such as `t1,t7`. */
export function chosen(names: readonly string[], wanted: string): readonly string[] {
  if (wanted === 'all') return names;
  return names.filter(name => wanted.split(',').some(each => name === each || name.startsWith(`${each}-`)));
}
