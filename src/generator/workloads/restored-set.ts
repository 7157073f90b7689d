/** A set that only grows, in a store that is backed up and restored meanwhile: for the nemesis `backup-and-restore`. */
import type { Workload } from '../workload.ts';
import { growing, readAll } from './growing.ts';

export const restoredSet: Workload = {
  name: 'restored-set',
  summary: 'a set that is backed up and restored; exactly what was added in between may be lost',
  functions: ['add', 'read'],
  answers: 'set',
  operationsOf: 'g-set',
  model: null,
  checkers: ['restore', 'convergence'],
  main: ({ random }) => growing({ f: 'add', random, readShare: 0 }),
  finalReads: () => [readAll],
};
