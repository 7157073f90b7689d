/**
 * Creates keys, deletes them, and creates some of them again, singly and in runs of neighbouring keys. A key is then left alone, so
 * a lost tombstone, or one that hides a newer value, shows after healing.
 *
 * All writes of a key go through one client, so that even a last-writer-wins store knows their order.
 */
import type { Generator } from '../../generator/generator.ts';
import { eachThread } from '../../generator/threads.ts';
import { accepted, notFound, type Trial, unusedNumber } from '../../generator/trial.ts';
import type { WorkloadOptions } from '../../generator/workload.ts';
import type { Invocation } from '../../history/event.ts';
import type { BuiltInWorkload } from '../built-in.ts';
import { trials } from '../lin-kv/workload.ts';
import { throughMap, valueFor, writeOnce } from '../write-once/workload.ts';

const longestRun = 30;

export const recreate: BuiltInWorkload = {
  ...writeOnce,
  name: 'recreate',
  summary: 'deletes keys and creates them again; no deleted value may come back, and no new one may be lost',
  functions: ['read', 'write', 'delete'],
  through: { 'lww-map': throughMap },
  main: options => eachThread(thread => rounds(round => lives(options, { thread, round }))),
  selfTest: { isRecorded: false, trials: round => [...trials(round, () => []), ...deleting(unusedNumber + 2 * round)] },
  probe: {
    ...writeOnce.probe,
    async rewrite(writer, fresh, { f, key }) {
      if (f !== 'read') await writer.call({ f: 'write', key, value: fresh });
      if (f === 'delete') await writer.call({ f, key, value: null });
      return true;
    },
  },
};

function deleting(key: number): readonly Trial[] {
  return [
    accepted({ f: 'delete', key, value: null }),
    { ...notFound({ f: 'read', key }), otherwise: `the key ${key} was deleted, but read never returns null for it` },
  ];
}

const roundsPerCycle = 8;

/** The last round of each cycle has a run of keys, and the others one key each. */
function lives(
  options: WorkloadOptions,
  { thread, round }: { readonly thread: number; readonly round: number },
): readonly Invocation[] {
  const random = options.random.fork(thread, round);
  const [cycle, step] = [Math.floor(round / roundsPerCycle), round % roundsPerCycle];
  const first = (cycle * options.concurrency + thread) * (roundsPerCycle + longestRun) + step;
  const length = step === roundsPerCycle - 1 ? random.integer(5, longestRun) : 1;
  const keys = Array.from({ length }, (_, at) => first + at);
  return [
    ...keys.map(key => ({ f: 'write', key, value: valueFor(key, options) })),
    ...keys.map(key => ({ f: 'delete', key, value: null })),
    { f: 'read', key: first, value: null },
    ...keys.filter(() => random.chance(0.5)).map(key => ({ f: 'write', key, value: key + 2 })),
  ];
}

function rounds(make: (round: number) => readonly Invocation[], round = 0, left = make(round)): Generator<Invocation> {
  const [value, ...rest] = left;
  if (value === undefined) return rounds(make, round + 1);
  const self: Generator<Invocation> = {
    next: () => ({ kind: 'invoke', value, next: rounds(make, round, rest) }),
    after: () => self,
  };
  return self;
}
