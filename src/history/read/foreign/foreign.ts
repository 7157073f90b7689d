/**
 * Reads a history that another tool wrote.
 *
 * A source for each format finds the operations in the file. What they mean is the same in all formats, and is decided
 * by `ForeignOperations`.
 */

import { countOf } from '../../../base/text.ts';
import type { History } from '../../history.ts';
import { Malformed, malformedHistory } from '../../malformed.ts';
import type { Block } from '../blocks.ts';
import type { Independence } from './independent.ts';
import { ForeignOperations } from './operations.ts';
import type { RawOperation } from './raw-operation.ts';

/** Finds the operations in a file of one format. Its methods throw `Malformed`. */
export interface OperationSource {
  /** Takes the next block of the file. */
  feed(block: Block): void;
  /** Returns the next operation, or null when the rest of the block has no complete one. */
  next(): RawOperation | null;
  /** Returns the place of an error in the last operation or in the text after it. */
  placeOf(error: Malformed): { readonly line: number; readonly column: number };
  /** A sentence that says what is missing at the end of the file; null when nothing is. */
  readonly lost: string | null;
  /** How many lines were passed over because they are no operations. @default none */
  readonly passedOver?: number;
}

/** `file` is its name, for errors. Throws `MALFORMED_HISTORY` with the place. */
export function readForeign(
  file: string,
  blocks: Iterable<Block>,
  independence: Independence,
  Source: new (operations: ForeignOperations) => OperationSource,
): History {
  const operations = new ForeignOperations(independence);
  const source = new Source(operations);
  try {
    for (const block of blocks) {
      source.feed(block);
      for (let raw = source.next(); raw !== null; raw = source.next()) {
        operations.take(raw);
      }
    }
    const history = operations.history(source.lost);
    if (history.operations.length === 0 && source.lost === null) {
      const hint = 'was it read in the wrong format? Name the right one with --format';
      throw new Malformed('the file contains no operation', { hint });
    }
    const { passedOver = 0 } = source;
    const note = `skipped: ${countOf(passedOver, 'line')} of the log without an operation`;
    return passedOver === 0 ? history : { ...history, notes: [note, ...history.notes] };
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    const { line } = error.details;
    const place = line === undefined ? source.placeOf(error) : { line, column: 1 };
    throw malformedHistory(error, { file, ...place });
  }
}
