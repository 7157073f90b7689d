/**
 * Compares the search with the definition when it has so little patience that it soon tries windows. It also tests a
 * random window: if a search from every state finds it impossible, then the history up to its end must be impossible.
 *
 * The search decides most small histories before it tries any window, so the random window is the harder test.
 */
import { happenedBy } from './oracle.mjs';
import { searchJudge } from './search.mjs';

export function windowsJudge({ program, model, oracle }) {
  const { Search, subhistoryOf, windowOf } = program;
  const impatient = searchJudge({ program, model, oracle, patience: 1 });

  function ownWindowFault({ operations, subhistory, way }) {
    const { length } = subhistory.events;
    if (length === 0) return null;
    const chosen = Math.imul(way, 0x9e3779b1) >>> 0;
    const to = length - 1 - (chosen % Math.min(length, 8));
    const bounds = { from: (chosen >>> 8) % (to + 1), to };
    const window = windowOf(model, subhistory, bounds);
    const starts = model.hints?.representatives(window);
    if (starts === null) return null;
    const search = new Search(model, subhistoryOf(model, window), { starts });
    if (search.run(Infinity, () => false) === 'valid') return null;
    const isWrong = oracle.explains(happenedBy(operations, subhistory.time(to)));
    return isWrong ? `says that events ${bounds.from} to ${to} of a part are impossible, but they are not` : null;
  }

  return {
    /** Returns the disagreement in words, or null. `way`: any number; it selects the random window. */
    judge(question) {
      return impatient.judge(question) ?? ownWindowFault(question);
    },
  };
}
