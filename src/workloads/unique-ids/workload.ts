/** Unique identifiers: every node generates them, and no two may be equal. */
import { repeat } from '../../generator/values.ts';
import { accepted } from '../../generator/trial.ts';
import type { Workload } from '../../generator/workload.ts';

export const uniqueIds: Workload = {
  name: 'unique-ids',
  summary: 'identifiers that every node generates; no two may be equal',
  functions: ['generate'],
  answers: 'other',
  model: null,
  checkers: ['unique-ids'],
  main: () => repeat({ f: 'generate', key: null, value: null }),
  selfTest: { isRecorded: true, trials: () => [accepted({ f: 'generate', key: null, value: null })] },
  finalReads: () => [],
};
