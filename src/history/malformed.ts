/**
 * Thrown wherever an event or a line of a history is wrong. The reader of the file catches it, and adds the file and
 * the line with `malformedHistory`, which makes the error that a user sees.
 */
import { OrdealError, type Place } from '../base/errors.ts';

interface Details {
  /** The path of the member that is wrong: `process`, `fault.kind`. */
  readonly key?: string;
  /** The member of the line where the error is shown. @default the first part of `key` */
  readonly at?: string;
  /** The offset where a text is wrong, when the error is about a text. */
  readonly offset?: number;
  /** The number of the line, when it is an earlier one than the reader has just read. */
  readonly line?: number;
  readonly hint?: string | undefined;
}

export class Malformed extends Error {
  override readonly name = 'Malformed';
  readonly details: Details;

  constructor(message: string, details: Details = {}) {
    super(message);
    this.details = details;
  }
}

export function malformedHistory({ message, details: { key, hint } }: Malformed, place?: Place): OrdealError {
  return new OrdealError(message, {
    code: 'MALFORMED_HISTORY',
    hint,
    place: place && key !== undefined ? { ...place, key } : place,
  });
}
