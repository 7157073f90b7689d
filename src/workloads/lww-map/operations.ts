/** `put v`, `remove`, `get -> v` (null if absent), each with a key and a node. */
import type { OperationTypes } from '../shared/operation-types.ts';

export const operationTypes: OperationTypes = { put: {}, remove: {}, get: { shows: 'key' } };
