/** A set that only grows. In the end, every replica must have every acknowledged element. */
import { set } from '../../model/set.ts';
import { elementAccounts } from '../accounts.ts';
import type { Workload } from '../workload.ts';
import { growing, growingSelfTest, readAll } from './growing.ts';

export const gSet: Workload = {
  name: 'g-set',
  summary: 'a set that only grows; no acknowledged element may be lost',
  functions: ['add', 'read'],
  answers: 'set',
  model: null,
  modelOnRequest: set,
  checkers: ['set', 'convergence', 'stable-latency'],
  main: ({ random }) => growing({ f: 'add', random }),
  selfTest: growingSelfTest('add'),
  finalReads: () => [readAll],
  accounts: () => elementAccounts('add'),
};
