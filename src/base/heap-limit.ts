/** Node's option `--max-old-space-size` applies to every thread, and overrides the limit that a worker was started with. */

/** Returns the limit in MB that the user set; null if there is none. */
export function heapOptionMb(): number | null {
  // The last one counts, and the command line comes after the environment.
  const options = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' ');
  const settings = [...options.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)];
  return Number(settings.at(-1)?.[1]) || null;
}
