/** `increment -> n`, the new number, and `read -> n`. The counter starts at 0. */
import { showValue } from '../../base/text.ts';
import type { Operation } from '../../history/operation.ts';
import { type Given, isGiven, numberOf } from '../shared/given-numbers.ts';
import type { OperationTypes } from '../shared/operation-types.ts';

export const operationTypes: OperationTypes = {
  increment: { isSingleKey: true, malformed },
  read: { shows: 'all', isSingleKey: true, malformed },
};

/** Whether the answer is a number that a counter can give at all. */
export function givesCount(operation: Operation): operation is Given {
  const number = Number(numberOf(operation));
  return Number.isInteger(number) && number >= leastOf(operation);
}

function leastOf({ f }: Operation): number {
  return f === 'increment' ? 1 : 0;
}

function malformed(operation: Operation): string | null {
  if (givesCount(operation)) return null;
  const { f, output } = operation;
  const wanted = isGiven(operation)
    ? `an integer of at least ${leastOf(operation)}: the counter starts at 0, and an increment returns the new value`
    : 'a number';
  return `responded to ${f} with ${showValue(output)}, which is not ${wanted}`;
}
