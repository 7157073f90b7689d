/**
 * Which shards did not come back, and which cases none of them had time for. Each shard says how many there were, so one that came
 * back is enough to miss the others.
 */
import { z } from 'zod';
import { groupBy } from '../../base/group-by.ts';
import { enumerate } from '../../base/text.ts';
import { nightOf } from './night.ts';
import { readJsonFile } from './read-files.ts';

const recordSchema = z.object({
  version: z.int().optional(),
  seed: z.string(),
  /** From 1 to `count`. */
  index: z.int().positive(),
  count: z.int().positive().max(10_000),
  startedAt: z.iso.datetime(),
  /** False while it runs, and when it was killed or interrupted. */
  hasEnded: z.boolean(),
  /** The names of the cases that had no episode when its time was up. */
  withoutTurn: z.array(z.string()).optional(),
});
export type ShardRecord = z.infer<typeof recordSchema>;

export function isShardRecord(name: string): boolean {
  return /^shard-\d+-of-\d+-.*\.json$/.test(name);
}

export interface LastNight {
  readonly night: string;
  /** Those of its runs. An episode has the seed of its call, and its number. */
  readonly seeds: readonly string[];
}

/** Sentences about the calls that began in this night or later, or went on in it. A record that cannot be read counts as missing. */
export function missingShards(files: readonly string[], { night, seeds }: LastNight): readonly string[] {
  const read = files.map(file => readJsonFile(file, recordSchema));
  const records = read.flatMap(({ value }) => value ?? []);
  if (records.length === 0) return read.flatMap(({ problem }) => problem ?? []);
  return [...groupBy(records, ({ seed, count }) => `${count} ${seed}`).values()].flatMap(call => {
    const [{ seed, count, withoutTurn = [] }] = call as [ShardRecord];
    const beganEarlier = call.every(({ startedAt }) => (nightOf(startedAt) ?? '') < night);
    if (beganEarlier && !seeds.some(each => each.startsWith(`${seed}-`))) return [];
    const all = Array.from({ length: count }, (_, at) => at + 1);
    const recordsOf = (index: number) => call.filter(record => record.index === index);
    const unended = all.filter(index => !recordsOf(index).some(({ hasEnded }) => hasEnded));
    const missed = withoutTurn.filter(name => call.every(record => record.withoutTurn?.includes(name)));
    if (unended.length === 0 && missed.length > 0)
      return [`no shard had time for ${enumerate(missed, 20)} (seed ${seed})`];
    const byFate = groupBy(unended, index => recordsOf(index).length > 0);
    return [false, true].flatMap(hasBegun => {
      const which = byFate.get(hasBegun)?.map(String);
      if (!which) return [];
      const shards = `${which.length === 1 ? 'shard' : 'shards'} ${enumerate(which, 20)} of ${count}`;
      return [`${shards} did not ${hasBegun ? 'finish' : 'report results'} (seed ${seed})`];
    });
  });
}
