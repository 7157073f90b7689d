/**
 * Finds operations in the JSON Lines of other tools: objects with the members that `raw-operation.ts` lists, and any
 * others.
 */
import type { JsonObject } from '../../../base/json-object.ts';
import { mayLoseDigits } from '../../json/parse.ts';
import { memberOffsets } from '../../json/scan.ts';
import type { Malformed } from '../../malformed.ts';
import type { Block } from '../blocks.ts';
import { FastLines } from '../json-lines/fast-lines.ts';
import { Lines } from '../json-lines/lines.ts';
import type { Fields } from './fields.ts';
import type { ForeignReader, OperationSource } from './foreign.ts';
import type { RawOperation } from './raw-operation.ts';

export class JsonLines implements OperationSource {
  lost: string | null = null;
  private readonly lines = new Lines();
  private readonly fastLines: FastLines;
  private readonly reader: ForeignReader;

  /** Gives most lines to `operations` directly, which is faster than returning them from `next`. */
  constructor(reader: ForeignReader) {
    this.reader = reader;
    this.fastLines = new FastLines(reader.operations.columns);
  }

  feed(block: Block): void {
    this.lines.feed(block);
  }

  next(): RawOperation | null {
    const { lines } = this;
    const { fields, records, operations } = this.reader;
    do {
      if (records.isDirect && operations.takesRows && fields.isStandard) this.takeRows();
      if (!lines.next()) return null;
      // `Lines` reports an empty file.
    } while (lines.text.trim() === '' && (lines.number > 1 || !lines.isUnterminated));
    const object = lines.object();
    if (object === null) {
      this.lost = 'the last line is truncated and was skipped';
      return null;
    }
    return fields.operation(lines.number, keepDigits(object, lines.text, fields));
  }

  placeOf(error: Malformed): { readonly line: number; readonly column: number } {
    return this.lines.placeOf(error);
  }

  private takeRows(): void {
    const { lines, fastLines } = this;
    const { operations } = this.reader;
    while (fastLines.read(lines)) {
      try {
        if (!operations.takeRow(fastLines.row, fastLines, lines.number + 1)) return;
      } catch (error) {
        // Errors are placed on the last line that was passed.
        lines.pass(fastLines.at);
        throw error;
      }
      lines.pass(fastLines.at);
    }
  }
}

/** Keeps long whole numbers, such as nanoseconds since 1970, as text. Throws `Malformed` if a compared value was rounded. */
export function keepDigits(object: JsonObject, text: string, fields: Fields): JsonObject {
  if (!mayLoseDigits.test(text) && !/\d[eE]/.test(text)) return object;
  const offsets = memberOffsets(
    text,
    Object.keys(object).filter(name => fields.isCompared(name)),
  );
  const exact = Array.from(offsets, ([name, at]) => [
    name,
    /^\d{17,}(?=[\s,}])/.exec(text.slice(at))?.[0] ?? object[name],
  ]);
  return Object.fromEntries(exact);
}
