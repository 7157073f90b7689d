/**
 * Compares the monitor of a model with the definition: its verdict, its order, the culprits, which must be impossible
 * alone, and the event up to which it says that the history is impossible.
 */
import { happenedBy } from './oracle.mjs';

export function monitorJudge({ program, model, oracle }) {
  const { monitor } = program.knownOf(model);
  return {
    /** Returns the disagreement in words, or null; undefined if the monitor does not apply. */
    judge({ operations, subhistory, first }) {
      const verdict = monitor.judge(subhistory);
      if (verdict.validity === 'inapplicable') return undefined;
      const expected = first === null ? 'valid' : 'invalid';
      if (verdict.validity !== expected) return `says ${verdict.validity}, but it is ${expected}`;
      if (verdict.validity === 'valid') {
        const ids = Array.from(verdict.order, position => subhistory.id[position]);
        return program.witnessFault(model, operations, ids);
      }
      const until = subhistory.time(verdict.until);
      if (oracle.explains(happenedBy(operations, until)))
        return `says that it is impossible at event ${until}, but it is not yet`;
      if (verdict.culprits === null) return null;
      const culprits = verdict.culprits.map(position => subhistory.operation(position));
      const named = culprits.map(({ id }) => `#${id}`).join(', ');
      if (new Set(culprits).size < culprits.length) return `names a culprit twice: ${named}`;
      return oracle.explains(culprits) ? `the culprits ${named} alone are possible` : null;
    },
  };
}
