/**
 * A counter at n has passed every number up to n. Each of them that no increment returned needs an increment of unknown outcome.
 */
import { countBelow } from '../../base/bisect.ts';
import { countOf } from '../../base/text.ts';
import type { Anomalies } from '../../checker/anomalies/anomalies.ts';
import { atNode, leftOut } from '../../checker/anomalies/words.ts';
import type { Operation } from '../../history/operation.ts';
import type { Given } from '../shared/given-numbers.ts';
import { givesCount } from './operations.ts';

const citedIncrements = 20;

/** Reports the first response after a gap, since all later ones repeat it. `attempts` are the increments that did not fail. */
export function findSkipped(
  responses: readonly Given[],
  attempts: readonly Operation[],
  anomalies: Anomalies<'skipped-number'>,
): void {
  const taken = [...new Set(attempts.filter(givesCount).map(({ output }) => Number(output)))].toSorted(
    (left, right) => left - right,
  );
  const unknownCalls = attempts.filter(one => !givesCount(one)).map(({ call }) => call);
  const gaps = ({ output }: Given): number => Number(output) - countBelow(taken, Number(output) + 1);
  const response = responses.find(one => gaps(one) > countBelow(unknownCalls, one.return));
  if (!response) return;
  const begun = attempts.filter(({ id, call }) => call < response.return && id !== response.id);
  const cited = begun.slice(-citedIncrements);
  anomalies.add('skipped-number', () => ({
    explanation:
      `${atNode(response)} responded to ${response.f} with ${response.output}. That leaves ${countOf(gaps(response), 'number')} that no increment ` +
      `returned, but ${countOf(countBelow(unknownCalls, response.return), 'increment')} of unknown outcome had begun.${leftOut(begun.length - cited.length)}`,
    operations: [...cited.map(({ id }) => id), response.id],
  }));
}
