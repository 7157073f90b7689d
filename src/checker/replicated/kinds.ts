/** The anomalies of replicated data types. */
import type { Anomalies, Kind } from '../anomalies/anomalies.ts';

/** The most severe first. */
export const kinds = {
  'lost-value': { noun: 'lost value', violation: 'lost-write' },
  'lost-concurrent-write': {
    noun: 'lost concurrent write',
    violation: 'lost-write',
    title: 'A concurrent write was lost',
  },
  resurrected: { noun: 'resurrected value', violation: 'old-value' },
  'lost-concurrent-remove': {
    noun: 'lost concurrent removal',
    violation: 'old-value',
    title: 'A concurrent remove was lost',
  },
  'different-replicas': { noun: 'final difference', violation: 'not-converged' },
  'repeated-value': { noun: 'repeated value', violation: 'duplicate' },
  'phantom-value': { noun: 'phantom value', violation: 'phantom' },
  'reordered-elements': { noun: 'reordered pair', violation: 'wrong-order', title: 'Elements changed their order' },
  'misplaced-element': {
    noun: 'misplaced element',
    violation: 'wrong-order',
    title: 'An element was inserted in the wrong place',
  },
  'misplaced-delete': { noun: 'misplaced deletion', violation: 'wrong-order', title: 'A delete missed its index' },
  'vanished-value': {
    noun: 'vanished value',
    violation: 'stale-read',
    title: 'A replica missed a write that it had seen',
  },
  'no-visibility': { noun: 'unexplained read', violation: 'wrong-answer' },
} as const satisfies Record<string, Kind>;

export type ReplicatedKind = keyof typeof kinds;
export type ReplicatedAnomalies = Anomalies<ReplicatedKind>;
