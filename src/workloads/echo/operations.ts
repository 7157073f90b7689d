/** `echo x -> x`. */
import type { OperationTypes } from '../shared/operation-types.ts';

export const operationTypes: OperationTypes = { echo: {} };
