/** `add n`, `read -> n`. The counter starts at 0. */
import { fullRead, type OperationTypes } from '../shared/operation-types.ts';

export const operationTypes: OperationTypes = {
  add: {},
  read: fullRead('a number', output => typeof output === 'number'),
};
