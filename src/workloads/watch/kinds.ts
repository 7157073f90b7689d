/** The anomalies of the `watch` workload. Each has its own signature, so that a known bug of a store hides no other. */
import type { Anomalies, Kind } from '../../checker/anomalies/anomalies.ts';

/** The most serious first. */
export const kinds = {
  'lost-change': { noun: 'lost change', violation: 'lost-write' },
  'reused-revision': { noun: 'reused revision', violation: 'lost-write', title: 'Two changes have the same revision' },
  'revision-went-back': { noun: 'decreasing revision', violation: 'wrong-order', title: 'The revision went back' },
  'repeated-change': { noun: 'repeated change', violation: 'duplicate', title: 'A write was applied twice' },
  'phantom-change': { noun: 'phantom change', violation: 'phantom' },
  'ignored-delete': { noun: 'ignored deletion', violation: 'lost-write', title: 'A deletion did not find its entry' },
  'missed-put': { noun: 'missed put', violation: 'wrong-order', title: 'A watch missed a put' },
  'missed-delete': { noun: 'missed deletion', violation: 'wrong-order', title: 'A watch missed a deletion' },
  'watch-went-back': { noun: 'repeated or late event', violation: 'wrong-order', title: 'A watch went back in time' },
  'event-before-start': {
    noun: 'unrequested old event',
    violation: 'wrong-order',
    title: 'A watch delivered events from before its start',
  },
  'unwatched-event': {
    noun: 'unwatched event',
    violation: 'wrong-answer',
    title: 'A watch delivered events of another entry',
  },
  'stalled-watch': { noun: 'stalled stream', violation: 'wrong-answer', title: 'A watch stopped delivering events' },
  'stale-listing': { noun: 'stale listing', violation: 'stale-read', title: 'A listing missed an earlier change' },
  'early-progress': {
    noun: 'early progress notice',
    violation: 'wrong-order',
    title: 'A progress notice overtook events',
  },
  'progress-went-back': {
    noun: 'outdated progress notice',
    violation: 'wrong-order',
    title: 'A progress notice went back in time',
  },
  'progress-before-start': {
    noun: 'unrequested old notice',
    violation: 'wrong-order',
    title: 'A watch reported progress from before its start',
  },
  'wrong-compaction': {
    noun: 'needless cancellation',
    violation: 'wrong-refusal',
    title: 'A watch was cancelled for revisions that it did not need',
  },
} as const satisfies Record<string, Kind>;

export type WatchAnomalies = Anomalies<keyof typeof kinds>;
