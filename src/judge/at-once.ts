/**
 * Judges a small history in the calling thread, because starting a worker takes longer than judging.
 *
 * The guarantees are those of a worker: what takes long is ended here and judged by a worker under the whole budget, so
 * the caller's event loop never stands still for longer than `limitMs`.
 */
import { runInNewContext } from 'node:vm';
import { sizeOnDisk } from '../history/read/blocks.ts';
import { type CheckerByName, type Judgement, type JudgeTask, judgementOf, judging } from './judging.ts';

/** About 5,000 operations. */
const smallBytes = 512 * 1024;
const limitMs = 1_000;
/** For each checker. Below this time no checker calls other threads for help. */
const budget = { timeMs: 200, states: 100_000 };

/** Returns null when the history is not small, or needs more than a moment. Errors: those of `judging`. */
export function judgeAtOnce(task: JudgeTask, checkerByName: CheckerByName): Judgement | null {
  if (sizeOnDisk(task.file) > smallBytes) return null;
  const judgement = withinLimit(() => judgementOf(judging({ ...task, budget }, checkerByName)));
  const isDecided = judgement?.results.every(
    result =>
      (result.validity !== 'unknown' || result.reason === 'no-data') &&
      !result.levels?.some(({ validity }) => validity === 'unknown'),
  );
  const mayNeedMoreTime = Boolean(task.excused?.length) && judgement?.diagnosis.unexplained !== 0;
  return isDecided && !mayNeedMoreTime ? judgement : null;
}

/** Returns null when the task was ended. Only code that is started by `vm` can be ended from outside. */
function withinLimit<T>(task: () => T): T | null {
  try {
    return runInNewContext('task()', { task }, { timeout: limitMs }) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return null;
    throw error;
  }
}
