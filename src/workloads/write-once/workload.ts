/**
 * Durability with nothing but get and put. Each key is written once, so no later write hides a loss, and reads may be stale until the
 * store has healed.
 */
import { registerInventory } from '../../generator/inventory.ts';
import { generate } from '../../generator/values.ts';
import { type CarryOut, unchanged } from '../../generator/workload.ts';
import type { BuiltInWorkload } from '../built-in.ts';
import { trials } from '../lin-kv/workload.ts';
import { probe } from '../rw-kv/probe.ts';
import { readBack } from './checker.ts';

/** Every fifth operation is a read. */
const period = 5;
const inMap: Readonly<Record<string, string>> = { read: 'get', write: 'put', delete: 'remove' };

/** The keys of a map are strings. */
export const throughMap: CarryOut = ({ f, key, value }, ask) => ask({ f: inMap[f] ?? f, key: String(key), value });

export const writeOnce: BuiltInWorkload = {
  name: 'write-once',
  summary:
    'writes each key once, and reads every value back after healing; needs only get and put, and allows stale reads',
  audit: { rank: 2 },
  functions: ['read', 'write'],
  unconditionalWrite: 'write',
  readFunctions: ['read'],
  answers: 'other',
  through: { 'rw-kv': unchanged, 'lin-kv': unchanged, 'lww-map': throughMap },
  isDerived: true,
  isKeyed: true,
  model: null,
  checkers: ['read-back', 'convergence'],
  main: ({ random }) =>
    generate(index => {
      const key = index - Math.floor(index / period);
      return index % period === period - 1
        ? { f: 'read', key: Math.floor(random.fork(index).fraction() * key), value: null }
        : { f: 'write', key, value: key + 1 };
    }),
  selfTest: { isRecorded: false, trials: round => trials(round, () => []) },
  finalReads: keys => keys.map(key => ({ f: 'read', key, value: null })),
  accounts: registerInventory,
  inventory: registerInventory,
  ownCheckers: [readBack],
  probe,
};
