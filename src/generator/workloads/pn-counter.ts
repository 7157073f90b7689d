/** A counter that goes up and down. In the end, the sum must contain every acknowledged delta exactly once. */
import { sumAccounts } from '../accounts.ts';
import { accepted } from '../trial.ts';
import { generate } from '../values.ts';
import type { Workload } from '../workload.ts';
import { countingSelfTest, readAll } from './growing.ts';

const largestDelta = 5;

export const pnCounter: Workload = {
  name: 'pn-counter',
  summary: 'a counter that goes up and down; every acknowledged delta must count exactly once',
  functions: ['add', 'read'],
  answers: 'other',
  model: null,
  checkers: ['counter', 'convergence'],
  main: ({ random }) =>
    generate(index => {
      const draw = random.fork(index);
      if (draw.chance(0.5)) return readAll;
      const size = draw.integer(1, largestDelta);
      return { f: 'add', key: null, value: draw.chance(0.5) ? size : -size };
    }),
  // It takes back what it has added, so that the sum begins at 0.
  selfTest: {
    ...countingSelfTest,
    trials: round => [...countingSelfTest.trials(round), accepted({ f: 'add', key: null, value: -1 })],
  },
  finalReads: () => [readAll],
  accounts: () => sumAccounts(),
};
