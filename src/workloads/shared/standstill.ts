/**
 * A store that stops accepting changes gives no wrong answer and loses nothing, so its run shows less than it seems to.
 *
 * That is no violation: a client that read an old value is rightly refused, and a store may be slow to recover from a fault. So the run
 * is vacuous only if it consists mostly of that, and otherwise gets a note.
 */
import { countOf, showCount } from '../../base/text.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';

export interface Standstill {
  /** Why the run shows too little; null when it shows enough. */
  readonly stuck: string | null;
  /** The end of a summary; may be empty. */
  readonly note: string;
}

/** So many changes may fail by chance. */
const few = 10;

export interface Changes {
  /** What one of them is called. */
  readonly noun: string;
  /** If at most so many succeeded, any other ending counts as a refusal. */
  readonly scant?: number;
  /** Whether a change had to be refused. */
  readonly isExcused?: (change: Operation) => boolean;
}

export function standstillOf(
  { faults }: History,
  changes: readonly Operation[],
  { noun, scant = 0, isExcused }: Changes,
): Standstill {
  const done = changes.filter(({ outcome }) => outcome === 'ok');
  const last = done.reduce((latest, change) => Math.max(latest, change.return), -1);
  const later = changes.filter(({ call }) => call > last);
  const unexcused = later.filter(change => !isExcused?.(change));
  // Faults make changes fail as well, so as a rule only refusals count.
  const telling = done.length <= scant ? unexcused : unexcused.filter(({ output }) => output === 'refused');
  const calm = unexcused.filter(({ call }) => !faults.some(({ begin, end }) => begin < call && call < end)).length;
  return {
    stuck:
      done.length > 0 && telling.length > Math.max(few, done.length)
        ? `after ${countOf(done.length, noun)}, none of the next ${showCount(later.length)} was acknowledged; see how they ended, and whether the store can compare such values`
        : null,
    note:
      calm > few
        ? `; but none of the last ${countOf(later.length, noun)} was acknowledged, ${showCount(calm)} of them outside of any fault`
        : '',
  };
}
