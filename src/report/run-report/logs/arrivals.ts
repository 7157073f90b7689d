/** Reads when the bytes of a log arrived. */
import { readFileSync, statSync } from 'node:fs';
import { countBelow } from '../../../base/bisect.ts';
import { arrivalsFile } from '../../../base/node-files.ts';
import { orElse } from '../../../base/or-else.ts';

/**
 * Returns a function from an offset to milliseconds since 1970. Null if no times were recorded, or if the log has lost a part since,
 * as it does at its size limit.
 */
export function readArrivals(log: string): ((offset: number) => number) | null {
  const times: number[] = [];
  const ends: number[] = [];
  let end = 0;
  for (const [, ms, bytes] of orElse(() => readFileSync(arrivalsFile(log), 'latin1'), '').matchAll(
    /^(\d+) (-?\d+)\n/gm,
  )) {
    if (Number(bytes) < 0) return null;
    times.push(Number(ms));
    ends.push((end += Number(bytes)));
  }
  if (end === 0 || end > statSync(log).size) return null;
  return offset => times[Math.min(countBelow(ends, offset + 1), times.length - 1)] as number;
}
