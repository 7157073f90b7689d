/** `add x`, `read -> [x, ...]`. A workload may have its own name for adding, but only one. */
import type { History } from '../../history/history.ts';
import { isOfTests } from '../../history/own-tests/test-command.ts';
import { fullRead, type OperationTypes } from '../shared/operation-types.ts';

export function operationTypes({ operations }: History): OperationTypes {
  const changes = operations.functions.filter(f => !['read', 'remove', 'delete'].includes(f) && !isOfTests(f));
  const add = changes.includes('add') ? 'add' : (changes[0] ?? 'add');
  return { [add]: {}, read: fullRead('a list', Array.isArray) };
}
