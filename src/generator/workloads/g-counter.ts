/** A counter that only grows. In the end, the sum must contain every acknowledged delta exactly once. */
import { sumAccounts } from '../accounts.ts';
import { generate } from '../values.ts';
import type { Workload } from '../workload.ts';
import { countingSelfTest, readAll } from './growing.ts';

/** The deltas differ, so that a wrong sum shows which of them may be missing. */
const deltas = { low: 1, high: 5 };

export const gCounter: Workload = {
  name: 'g-counter',
  summary: 'a counter that only grows; every acknowledged delta must count exactly once',
  functions: ['add', 'read'],
  answers: 'other',
  model: null,
  checkers: ['counter', 'convergence'],
  main: ({ random }) =>
    generate(index => {
      const draw = random.fork(index);
      return draw.chance(0.5) ? readAll : { f: 'add', key: null, value: draw.integer(deltas.low, deltas.high) };
    }),
  selfTest: countingSelfTest,
  finalReads: () => [readAll],
  accounts: () => sumAccounts({ mayBeMore: true }),
};
