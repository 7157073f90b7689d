/**
 * The sentence that says whether the replicas converged.
 */
import { expect, test } from 'vitest';
import type { Divergence } from '../../../../src/checker/convergence/divergence/divergence.ts';
import {
  convergenceSentence,
  finalPhaseOf,
  silentSentence,
} from '../../../../src/report/viewer/run/convergence/final-phase.ts';

const subject = { f: 'read', key: 'x', agreedAt: null, answers: ['1', '2'], differs: [false, true] };
const none: Divergence = { nodes: ['n1', 'n2'], points: [], agreedAt: 5e9, subjects: [], leftOut: 0 };

test.each<[string, Partial<Divergence>, string]>([
  ['never differed', {}, 'All replicas have agreed since healing.'],
  [
    'converged later',
    { agreedAt: 6.3e9, subjects: [{ ...subject, agreedAt: 6.3e9 }], leftOut: 2 },
    'All replicas converged 1.30 s after healing.',
  ],
  [
    'still differ',
    { agreedAt: null, subjects: [subject] },
    'The replicas did not converge: at the end of the run they still differ.',
  ],
])('replicas that %s', (_, given, words) => {
  const phase = { from: 5e9, to: 9e9, since: 'healing', hasTimes: true };
  expect(convergenceSentence({ ...none, ...given }, phase)).toBe(words);
});

test('nodes without an answer are named', () => {
  expect(silentSentence({ ...none, points: [{ time: 1, distances: [0, null] }] })).toBe(
    'No response from n2, so their state is unknown.',
  );
  expect(silentSentence({ ...none, points: [{ time: 1, distances: [0, 3] }] })).toBeNull();
});

test('without healing, the final phase begins with the next phase that is known', () => {
  const phase = { name: 'final-reads' as const, index: 3, time: 7e9 };
  expect(finalPhaseOf({ phases: [phase], duration: 9e9, hasTimes: true }, none)).toEqual({
    from: 7e9,
    to: 9e9,
    since: 'the final reads began',
    hasTimes: true,
  });
});
