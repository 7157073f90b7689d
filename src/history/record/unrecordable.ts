/**
 * What the recorder refuses, because a history could not hold it.
 */
import { OrdealError } from '../../base/errors.ts';
import { jsonHindrance } from '../json/storable.ts';

export function unrecordable(what: string, hindrance: string): OrdealError {
  return new OrdealError(`${what} cannot be recorded: ${hindrance}`, {
    code: 'UNRECORDABLE_VALUE',
    hint: 'a value must be JSON: null, booleans, numbers, strings, lists and plain objects of them',
  });
}

export function keyHindrance(key: unknown): string | null {
  if (key !== null && typeof key !== 'string' && typeof key !== 'number') return 'key is neither a string nor a number';
  return jsonHindrance(key, 'key');
}

/** The clients of users may not be checked by TypeScript. */
export function errorHindrance(error: unknown): string | null {
  return error === undefined || typeof error === 'string' ? null : 'error is not a string';
}
