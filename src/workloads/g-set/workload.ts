/** A set that only grows. In the end, every replica must have every acknowledged element. */
import { set } from '../../model/set.ts';
import { elementAccounts } from '../../generator/accounts.ts';
import type { Workload } from '../../generator/workload.ts';
import { addsToSet, growingSelfTest } from '../shared/growing.ts';

export const gSet: Workload = {
  ...addsToSet,
  name: 'g-set',
  summary: 'a set that only grows; no acknowledged element may be lost',
  modelOnRequest: set,
  checkers: ['set', 'convergence', 'stable-latency'],
  selfTest: growingSelfTest('add'),
  accounts: () => elementAccounts('add'),
};
