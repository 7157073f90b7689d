/**
 * The workloads of transactions. Two have a mixture of shapes. The others have one shape each, with which a certain anomaly is likely:
 * the mixture finds the same, but later.
 */
import type { Random } from '../../base/random.ts';
import type { Workload } from '../../generator/workload.ts';
import type { Planned } from '../shared/transactions/generate.ts';
import { transactional } from '../shared/transactions/transactional.ts';

const mixedPlaces = 5;
const [usualLength, greatLength, greatShare] = [4, 10, 0.05];

/** A list shows the order of all writes to its key, so that nothing has to be guessed when the isolation is judged. */
export const listAppend: Workload = {
  name: 'list-append',
  summary: 'transactions that read lists and append to them; judged by the isolation that the store promises',
  ...transactional('append', mixedPlaces, mixed),
};

/**
 * Reads and replaces single values, as most programs do. The order of two blind writes can only be inferred. So half of the writes come
 * after a read of the same key in the same transaction, which shows what they replace.
 */
export const rwRegister: Workload = {
  name: 'rw-register',
  summary: 'transactions that read and write single values; judged by the isolation that the store promises',
  ...transactional('w', mixedPlaces, draw =>
    mixed(draw).flatMap(([what, at]) => (what === 'write' && draw.chance(0.5) ? readAndWrite(at) : [[what, at]])),
  ),
};

/**
 * Each transaction writes one key or reads all of them. If two writes become visible in a different order to different readers, one
 * reader has seen only the first and the other only the second.
 */
export const longFork: Workload = {
  name: 'long-fork',
  summary: 'writes of one key, and reads of several; all readers must see the writes in the same order',
  operationsOf: 'list-append',
  ...transactional('append', 3, draw =>
    draw.chance(0.5) ? [['write', draw.integer(0, 2)]] : draw.shuffle([0, 1, 2]).map(place => ['read', place]),
  ),
};

/** Each transaction reads two keys and writes one of them. Of two at the same time, each overlooks what the other one writes. */
export const writeSkew: Workload = {
  name: 'write-skew',
  summary: 'transactions that read two keys and write one; two of them must not overlook each other',
  operationsOf: 'list-append',
  ...transactional('append', 2, draw => [
    ...draw.shuffle([0, 1]).map(place => ['read', place] as const),
    ['write', draw.integer(0, 1)],
  ]),
};

/** Each transaction reads a key and writes it. If two have read the same, the update of one is lost to the other. */
export const lostUpdate: Workload = {
  name: 'lost-update',
  summary: 'transactions that read a key and write it; no two of them may replace the same state',
  operationsOf: 'list-append',
  ...transactional('append', 2, draw => readAndWrite(draw.integer(0, 1))),
};

/** Half of the accesses read. Nearly half of them go to the first place, which is where transactions meet. */
function mixed(draw: Random): readonly Planned[] {
  const length = draw.chance(greatShare) ? greatLength : draw.integer(1, usualLength);
  return Array.from({ length }, () => [
    draw.chance(0.5) ? 'read' : 'write',
    draw.integer(0, draw.integer(0, mixedPlaces - 1)),
  ]);
}

const readAndWrite = (place: number): readonly Planned[] => [
  ['read', place],
  ['write', place],
];
