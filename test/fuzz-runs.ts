/** `ORDEAL_LONG_TESTS=1` gives property tests their full number of cases, as in the full tier. */
export const isLong = process.env['ORDEAL_LONG_TESTS'] === '1';

/**
 * How many cases a property is given: `full` in a long run, otherwise `quick`, which is a tenth but at least 50.
 * `ORDEAL_FUZZ_RUNS` sets the number for all. Round what you derive from it: fast-check never finishes a fractional count.
 */
export function fuzzRuns(full: number, quick = Math.max(50, Math.ceil(full / 10))): number {
  return Number(process.env['ORDEAL_FUZZ_RUNS'] ?? (isLong ? full : Math.min(full, quick)));
}

/** The size of a large input: `full` in a long run, otherwise a twentieth. */
export function scaled(full: number): number {
  return isLong ? full : Math.ceil(full / 20);
}

/** The step for tests that try each byte of a file: every byte in a long run, otherwise a sample. */
export const byteStep = isLong ? 1 : 7;
