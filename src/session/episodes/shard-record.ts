/**
 * The record that a shard leaves beside its runs, so that the merged report can tell what is missing.
 */
import { join } from 'node:path';
import { formatVersion } from '../../base/format-version.ts';
import { wallTime } from '../../base/time.ts';
import { variantOf, readShardRecord, type ShardRecord } from '../../report/many-runs/shards.ts';
import { makeOutput, writeJson } from '../../run/run-directory.ts';

/** Returns the function that records the end. */
export function beginShard(
  out: string,
  shard: Pick<ShardRecord, 'seed' | 'index' | 'count' | 'cases' | 'selection' | 'variant' | 'subject' | 'parts'>,
): (end: Pick<ShardRecord, 'withoutTurn' | 'runs'>) => void {
  const record: ShardRecord = { version: formatVersion, ...shard, startedAt: wallTime(), hasEnded: false };
  const file = fileFor(out, record);
  makeOutput(out, () => writeJson(file, record));
  return end => writeJson(file, { ...record, hasEnded: true, ...end });
}

/** A repeated shard replaces its own record, but not that of another invocation. */
function fileFor(out: string, record: ShardRecord): string {
  const stem = `shard-${record.index}-of-${record.count}-${record.seed.replace(/[^\w.-]/g, '_')}`;
  for (let number = 1; ; number++) {
    const file = join(out, `${stem}${number === 1 ? '' : `.${number}`}.json`);
    const existing = readShardRecord(file);
    if (!existing?.cases || variantOf(existing) === variantOf(record)) return file;
  }
}
