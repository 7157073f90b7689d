/** `start n`, `read -> [n, -n, ...]`: the steps that a service has done and undone. */
import { fullRead, type OperationTypes } from '../shared/operation-types.ts';

export const operationTypes: OperationTypes = { start: {}, read: fullRead('a list of numbers', isSteps) };

export function isSteps(output: unknown): output is readonly number[] {
  return Array.isArray(output) && output.every(step => typeof step === 'number');
}
