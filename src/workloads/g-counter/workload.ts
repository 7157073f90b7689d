/** Counters: one that only grows, and one that goes up and down. In the end, the sum must contain every acknowledged delta exactly once. */
import { sumAccounts } from '../../generator/accounts.ts';
import { accepted, type SelfTest } from '../../generator/trial.ts';
import { generate } from '../../generator/values.ts';
import type { Workload } from '../../generator/workload.ts';
import { readAll } from '../shared/growing.ts';

/** The deltas differ, so that a wrong sum shows which of them may be missing. */
const deltas = { low: 1, high: 5 };

/** Counts to one. */
const countingSelfTest: SelfTest = {
  isRecorded: true,
  trials: () => [
    accepted({ f: 'add', key: null, value: 1 }),
    {
      invocation: readAll,
      fits: ({ type, value }) => type === 'ok' && typeof value === 'number' && value >= 1,
      otherwise: '1 was added, but read never returns a number that contains it',
    },
  ],
};

export const gCounter: Workload = {
  name: 'g-counter',
  summary: 'a counter that only grows; every acknowledged delta must count exactly once',
  functions: ['add', 'read'],
  answers: 'other',
  empty: 0,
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

export const pnCounter: Workload = {
  ...gCounter,
  name: 'pn-counter',
  summary: 'a counter that goes up and down; every acknowledged delta must count exactly once',
  main: ({ random }) =>
    generate(index => {
      const draw = random.fork(index);
      if (draw.chance(0.5)) return readAll;
      const size = draw.integer(deltas.low, deltas.high);
      return { f: 'add', key: null, value: draw.chance(0.5) ? size : -size };
    }),
  // It takes back what it has added, so that the sum begins at 0.
  selfTest: {
    ...countingSelfTest,
    trials: round => [...countingSelfTest.trials(round), accepted({ f: 'add', key: null, value: -1 })],
  },
  accounts: () => sumAccounts(),
};
