/** Reads when a node was down, and its CPU and memory use. On a reused cluster the record begins in the middle of a life. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { parseJsonObject } from '../../base/json-object.ts';
import type { Nanos, NodeName } from '../../base/names.ts';
import { type UsageEntry, usageFile } from '../../base/node-files.ts';
import { orElse } from '../../base/or-else.ts';
import { nanosPerMs } from '../../base/time.ts';
import type { NodeUsage } from '../data.ts';

const entrySchema: z.ZodType<UsageEntry> = z.union([
  z.object({ at: z.number(), cpuMs: z.number(), memoryBytes: z.number() }),
  z.object({ at: z.number(), event: z.enum(['start', 'end']) }),
]);

const mostSamples = 2000;

/** Null if nothing was recorded. */
export function readUsage(
  folder: string,
  { node, zeroMs, end }: { readonly node: NodeName; readonly zeroMs: number; readonly end: Nanos },
): NodeUsage | null {
  const text = orElse(() => readFileSync(usageFile(join(folder, `${node}.log`)), 'utf8'), '');
  const down: { from: Nanos; to: Nanos | null }[] = [];
  const samples: NodeUsage['samples'][number][] = [];
  let last: { readonly time: Nanos; readonly cpuMs: number } | null = null;
  for (const entry of text.split('\n').flatMap(line => entrySchema.safeParse(parseJsonObject(line)).data ?? [])) {
    const time = Math.round((entry.at - zeroMs) * nanosPerMs);
    // The nodes are stopped at the end, and the two clocks differ by rounding.
    if (time > end - 2 * nanosPerMs) break;
    if ('event' in entry) {
      const outage = down.at(-1);
      if (entry.event === 'end') down.push({ from: time, to: null });
      else if (outage) outage.to ??= time;
      last = null;
    } else if (last === null || time - last.time > end / mostSamples) {
      const { cpuMs, memoryBytes } = entry;
      if (last && time > 0) {
        const cores = (Math.max(0, cpuMs - last.cpuMs) * nanosPerMs) / (time - last.time);
        samples.push({ from: last.time, to: time, cores: Number(cores.toFixed(3)), memoryBytes });
      }
      last = { time, cpuMs };
    }
  }
  return text === '' ? null : { node, down: down.filter(({ to }) => to === null || to > 0), samples };
}
