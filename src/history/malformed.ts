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
  /** The file of that line, when several are merged. */
  readonly file?: string | undefined;
  /** Whether the file has several meanings, rather than none. */
  readonly isAmbiguous?: boolean;
  readonly hint?: string | undefined;
}

export class Malformed extends Error {
  override readonly name = 'Malformed';
  readonly details: Details;

  constructor(message: string, details: Details = {}) {
    super(message);
    this.details = details;
  }

  /** The same error on the line of a record that was read earlier, unless it has a line already. */
  on({ line, file }: { readonly line: number; readonly file: string | undefined }): Malformed {
    return new Malformed(this.message, { line, file, ...this.details });
  }
}

export function malformedHistory(
  { message, details: { key, hint, isAmbiguous } }: Malformed,
  place?: Place,
): OrdealError {
  return new OrdealError(message, {
    ...(isAmbiguous ? { code: 'AMBIGUOUS_HISTORY' } : { code: 'MALFORMED_HISTORY' }),
    hint,
    place: place && key !== undefined ? { ...place, key } : place,
  });
}
