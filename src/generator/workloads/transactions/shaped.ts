/**
 * Transactions of one shape each, with which a certain anomaly is likely: the usual mixture finds the same, but later.
 */
import type { Workload } from '../../workload.ts';
import { readAndWrite, type Shape, transactions } from './generate.ts';
import { listAppend } from './list-append.ts';

/**
 * Each transaction writes one key or reads all of them. If two writes become visible in a different order to different readers, one
 * reader has seen only the first and the other only the second.
 */
export const longFork = shaped({
  name: 'long-fork',
  summary: 'writes of one key, and reads of several; all readers must see the writes in the same order',
  places: 3,
  shape: draw =>
    draw.chance(0.5) ? [['write', draw.integer(0, 2)]] : draw.shuffle([0, 1, 2]).map(place => ['read', place]),
});

/** Each transaction reads two keys and writes one of them. Of two at the same time, each overlooks what the other one writes. */
export const writeSkew = shaped({
  name: 'write-skew',
  summary: 'transactions that read two keys and write one; two of them must not overlook each other',
  places: 2,
  shape: draw => [...draw.shuffle([0, 1]).map(place => ['read', place] as const), ['write', draw.integer(0, 1)]],
});

/** Each transaction reads a key and writes it. If two have read the same, the update of one is lost to the other. */
export const lostUpdate = shaped({
  name: 'lost-update',
  summary: 'transactions that read a key and write it; no two of them may replace the same state',
  places: 2,
  shape: draw => readAndWrite(draw.integer(0, 1)),
});

interface Shaped extends Pick<Workload, 'name' | 'summary'> {
  readonly places: number;
  readonly shape: Shape;
}

function shaped({ name, summary, places, shape }: Shaped): Workload {
  return {
    ...listAppend,
    name,
    summary,
    operationsOf: 'list-append',
    main: ({ random }) => transactions({ random, writing: 'append', places, shape }),
  };
}
