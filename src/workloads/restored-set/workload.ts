/** A set that only grows, in a store that is backed up and restored meanwhile: for the nemesis `backup-and-restore`. */
import type { Workload } from '../../generator/workload.ts';
import { addsToSet, growing } from '../shared/growing.ts';

export const restoredSet: Workload = {
  ...addsToSet,
  name: 'restored-set',
  summary: 'a set that is backed up and restored; exactly what was added in between may be lost',
  operationsOf: 'g-set',
  checkers: ['restore', 'convergence'],
  main: ({ random }) => growing({ f: 'add', random, readShare: 0 }),
};
