/** Rejects a history whose requests a checker would misread. */
import { showRequest } from '../../checker/anomalies/words.ts';
import { UnsupportedOperation } from '../../checker/unsupported.ts';
import type { Operation } from '../../history/operation.ts';

export function unsupportedRequest(operation: Operation, hint: string): UnsupportedOperation {
  return new UnsupportedOperation(`cannot check ${showRequest(operation)} (#${operation.id})`, {
    event: operation.call,
    hint,
  });
}
