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
  /** The sorted names of the cases. A default name may depend on the machine. */
  cases: z.array(z.string()).optional(),
  /** A digest of the command line and the configuration, the same on every machine. */
  selection: z.string().optional(),
  /** A digest of the checkout and the addresses of a running store, which may differ between the shards of one invocation. */
  variant: z.string().optional(),
  /** A digest of the part of `selection` in which shards must agree to be merged. */
  subject: z.string().optional(),
  /** A digest of each part of `selection`, by the name that messages give it: `--rate`, `the configuration`. */
  parts: z.record(z.string(), z.string()).optional(),
  startedAt: z.iso.datetime(),
  /** False while it runs, and when it was killed or interrupted. */
  hasEnded: z.boolean(),
  /** The names of the cases that had no episode when its time was up. */
  withoutTurn: z.array(z.string()).optional(),
  /** The names of its run directories, once it has ended. */
  runs: z.array(z.string()).optional(),
});
export type ShardRecord = z.infer<typeof recordSchema>;

export function isShardRecord(name: string): boolean {
  return /^shard-\d+-of-\d+-.*\.json$/.test(name);
}

/** One seed, such as a build number, often serves several configurations. */
function testOf({ seed, count, cases = [], selection }: ShardRecord): string {
  return JSON.stringify([seed, count, selection ?? cases]);
}

/** Records with the same key and index are attempts at the same shard. */
export function variantOf(record: ShardRecord): string {
  return JSON.stringify([testOf(record), record.variant]);
}

export function readShardRecord(file: string): ShardRecord | null {
  return readJsonFile(file, recordSchema).value;
}

export interface LastNight {
  readonly night: string;
  /** Those of its runs. An episode has the seed of its call, and its number. */
  readonly seeds: readonly string[];
}

export interface MergedRuns {
  /** The names of the run directories that were found. */
  readonly names: ReadonlySet<string>;
  /** Ignores invocations that ended before this night. Null if all of them decide the verdict. */
  readonly since: LastNight | null;
}

const fates = { absent: 'did not report results', unfinished: 'did not finish', partial: 'did not deliver all runs' };

export function shardNotes(
  files: readonly string[],
  runs: MergedRuns,
): Record<'missingShards' | 'mixedShards', readonly string[]> {
  return { missingShards: missingShards(files, runs), mixedShards: mixedShards(files, runs.since) };
}

/** Describes what is missing. A record that cannot be read counts as missing. */
export function missingShards(files: readonly string[], { names, since }: MergedRuns): readonly string[] {
  const read = files.map(file => readJsonFile(file, recordSchema));
  const records = read.flatMap(({ value }) => value ?? []);
  const calls = invocationsOf(records);
  const missing = calls.flatMap(call => {
    if (since && isEarlier(call, since)) return [];
    const [{ seed, cases }] = call as [ShardRecord];
    const sharesSeed = calls.some(other => other !== call && other[0]?.seed === seed);
    const label = sharesSeed && cases?.length ? `${enumerate(cases, 3)}, seed ${seed}` : `seed ${seed}`;
    const others = calls.filter(other => couldComplete(call, other)).flat();
    const unmerged =
      others.length > 0
        ? `; not merged with ${shardsInWords(others)}, because of ${differences([...call, ...others])}`
        : '';
    return gapsIn(call, names).map(gap => `${gap} (${label})${unmerged}`);
  });
  // An unreadable record has no date, so it cannot be attributed to the last night.
  return since && records.length > 0 ? missing : [...missing, ...read.flatMap(({ problem }) => problem ?? [])];
}

/** Describes the invocations whose shards were merged although their flags differ. */
function mixedShards(files: readonly string[], since: LastNight | null): readonly string[] {
  return invocationsOf(files.flatMap(file => readShardRecord(file) ?? []))
    .filter(call => groupBy(call, testOf).size > 1 && !(since && isEarlier(call, since)))
    .map(
      call =>
        `${shardsInWords(call)} were merged despite ${differences(call)} (seed ${call[0]?.seed}); give separate jobs their own seeds`,
    );
}

type Invocation = readonly ShardRecord[];

/** Shards with different flags are one invocation unless an index occurs twice, which shows that there were several. */
function invocationsOf(records: readonly ShardRecord[]): readonly Invocation[] {
  const subjects = new Map(records.flatMap(record => (record.subject ? [[testOf(record), record.subject]] : [])));
  const subjectOf = (record: ShardRecord): string =>
    JSON.stringify([record.seed, record.count, subjects.get(testOf(record)) ?? testOf(record)]);
  return [...groupBy(records, subjectOf).values()].flatMap(related => {
    const calls = [...groupBy(related, testOf).values()].flatMap(invocationsIn);
    const partial = calls.filter(call => !isWhole(call));
    const isOne = partial.length > 1 && partial.flatMap(indexesOf).length === indexesOf(partial.flat()).length;
    return isOne ? [...calls.filter(isWhole), partial.flat()] : calls;
  });
}

function indexesOf(call: Invocation): readonly number[] {
  return [...new Set(call.map(({ index }) => index))].toSorted((a, b) => a - b);
}

function isWhole(call: Invocation): boolean {
  return indexesOf(call).length === call[0]?.count;
}

function couldComplete(call: Invocation, other: Invocation): boolean {
  return call.every(own =>
    other.every(({ seed, count, index }) => seed === own.seed && count === own.count && index !== own.index),
  );
}

function shardsInWords(records: readonly ShardRecord[]): string {
  const indexes = indexesOf(records).map(String);
  return `${indexes.length === 1 ? 'shard' : 'shards'} ${enumerate(indexes, 20)} of ${records[0]?.count}`;
}

function differences(records: readonly ShardRecord[]): string {
  const all = records.flatMap(({ parts }) => (parts ? [parts] : []));
  const names = [...new Set(all.flatMap(Object.keys))].filter(name =>
    all.some(parts => parts[name] !== all[0]?.[name]),
  );
  return `a difference in ${names.length > 0 ? enumerate(names, 20) : 'the flags or the configuration'}`;
}

/** A variant with all its shards is an invocation. The other variants complete each other. */
function invocationsIn(test: readonly ShardRecord[]): readonly (readonly ShardRecord[])[] {
  const variants = [...groupBy(test, variantOf).values()];
  const others = variants.filter(own => !isWhole(own)).flat();
  return [...variants.filter(isWhole), ...(others.length > 0 ? [others] : [])];
}

function isEarlier(call: readonly ShardRecord[], { night, seeds }: LastNight): boolean {
  const beganEarlier = call.every(({ startedAt }) => (nightOf(startedAt) ?? '') < night);
  return beganEarlier && !seeds.some(each => each.startsWith(`${call[0]?.seed}-`));
}

function gapsIn(call: readonly ShardRecord[], names: ReadonlySet<string>): readonly string[] {
  const [{ count, withoutTurn = [] }] = call as [ShardRecord];
  const all = Array.from({ length: count }, (_, at) => at + 1);
  const byIndex = groupBy(call, ({ index }) => index);
  const shardsAt = (index: number): readonly (readonly ShardRecord[])[] => [
    ...groupBy(byIndex.get(index) ?? [], variantOf).values(),
  ];
  // Two variants of one shard show that there were two invocations, so every shard must be there twice.
  const invocations = Math.max(1, ...all.map(index => shardsAt(index).length));
  const byFate = groupBy(all, (index): string => {
    const shards = shardsAt(index);
    if (shards.length < invocations) return 'absent';
    if (!shards.every(attempts => attempts.some(({ hasEnded }) => hasEnded))) return 'unfinished';
    return shards.flat().every(({ runs = [] }) => runs.every(name => names.has(name))) ? 'complete' : 'partial';
  });
  const gaps = Object.entries(fates).flatMap(([fate, words]) => {
    const which = byFate.get(fate)?.map(String);
    return which ? [`${which.length === 1 ? 'shard' : 'shards'} ${enumerate(which, 20)} of ${count} ${words}`] : [];
  });
  const missed = withoutTurn.filter(name => call.every(record => record.withoutTurn?.includes(name)));
  return gaps.length === 0 && missed.length > 0 ? [`no shard had time for ${enumerate(missed, 20)}`] : gaps;
}
