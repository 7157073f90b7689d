/** `generate -> id`, where an id is any JSON value but null. */
import type { OperationTypes } from '../shared/operation-types.ts';

export const operationTypes: OperationTypes = {
  generate: {
    isSingleKey: true,
    malformed: ({ output = null }) => (output === null ? 'responded to generate without an id' : null),
  },
};
