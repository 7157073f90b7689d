/**
 * What a shard leaves beside its runs, so that whoever merges them knows how many shards there were, and which came to their end.
 */
import { join } from 'node:path';
import { wallTime } from '../../base/time.ts';
import type { ShardRecord } from '../../report/many-runs/shards.ts';
import { makeOutput, writeJson } from '../../run/run-directory.ts';
import type { Drawing } from './draw.ts';

/** Returns the function that records its end, with the names of the cases that it had no time for. */
export function beginShard(
  out: string,
  { seed, shard }: Pick<Drawing, 'seed' | 'shard'>,
): (withoutTurn: string[]) => void {
  const record: ShardRecord = { seed, ...shard, startedAt: wallTime(), hasEnded: false };
  const file = join(out, `shard-${shard.index}-of-${shard.count}-${seed.replace(/[^\w.-]/g, '_')}.json`);
  makeOutput(out, () => writeJson(file, record));
  return withoutTurn => writeJson(file, { ...record, hasEnded: true, withoutTurn });
}
