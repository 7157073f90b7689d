/** `enqueue x`, `dequeue -> x` (null if empty), `drain -> [x, ...]`. None just shows the data, so `at-least-once` checks that every node was drained. */
import type { OperationTypes } from '../shared/operation-types.ts';

export const operationTypes: OperationTypes = {
  enqueue: {},
  dequeue: { isSingleKey: true },
  drain: { isSingleKey: true },
};
