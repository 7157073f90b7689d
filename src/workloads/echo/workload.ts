/** The smallest workload: every answer must be the text that was sent. The texts differ, so that a mixed-up answer is noticed. */
import { generate } from '../../generator/values.ts';
import { accepted } from '../../generator/trial.ts';
import type { Workload } from '../../generator/workload.ts';

export const echo: Workload = {
  name: 'echo',
  summary: 'sends texts; every answer must be the text that was sent',
  functions: ['echo'],
  answers: 'other',
  model: null,
  checkers: ['echo'],
  main: () => generate(index => ({ f: 'echo', key: null, value: `Please echo ${index}` })),
  selfTest: { isRecorded: true, trials: () => [accepted({ f: 'echo', key: null, value: 'Please echo this' })] },
  finalReads: () => [],
};
