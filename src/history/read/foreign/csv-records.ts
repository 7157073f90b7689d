/**
 * Splits a table into records, one at a time.
 *
 * Nearly every table has one record on each line, with quotes only around whole cells. Such lines are split here, several times faster
 * than the library does it. From the first other line on, the library reads the rest.
 */
import { createRequire } from 'node:module';
import { compiledFile } from '../../../base/package-files.ts';
import { Malformed } from '../../malformed.ts';
import type * as Parser from './csv-parser.ts';

const [carriageReturn, space, quote, tilde] = [13, 32, 34, 126];

export class CsvRecords {
  /** The line on which the last record ends. */
  line = 0;
  private readonly text: string;
  private readonly delimiter: string;
  private readonly delimiterCode: number;
  private at = 0;
  private rest: Iterator<Parser.Row, undefined> | null = null;
  private linesBeforeRest = 0;

  constructor(
    text: string,
    { delimiter, skippedLines }: { readonly delimiter: string; readonly skippedLines: number },
  ) {
    this.text = text;
    this.delimiter = delimiter;
    this.delimiterCode = delimiter.charCodeAt(0);
    for (; this.line < skippedLines; this.line++) this.at = this.endOfLine() + 1;
  }

  /** Returns the cells of the next record that is not empty, or null. Cells without quotes are trimmed. Throws `Malformed`. */
  next(): readonly string[] | null {
    const { text } = this;
    while (this.rest === null && this.at < text.length) {
      const end = this.endOfLine();
      const cells = this.cellsOf(end < text.length && text.charCodeAt(end - 1) === carriageReturn ? end - 1 : end);
      if (cells === null) {
        this.linesBeforeRest = this.line;
        this.rest = this.parseRest().values();
        break;
      }
      this.at = end + 1;
      this.line++;
      if (cells.some(hasText)) return cells;
    }
    const row = this.rest?.next().value;
    if (!row) return null;
    this.line = this.linesBeforeRest + row.info.lines;
    return row.record;
  }

  private endOfLine(): number {
    const end = this.text.indexOf('\n', this.at);
    return end < 0 ? this.text.length : end;
  }

  /** The cells of the next line, which ends here. Null if it is left to the library. */
  private cellsOf(end: number): readonly string[] | null {
    const { text, delimiterCode } = this;
    const cells: string[] = [];
    for (let begin = this.at; begin <= end; ) {
      const isQuoted = begin < end && text.charCodeAt(begin) === quote;
      const after = isQuoted ? this.addQuoted(cells, begin, end) : this.addPlain(cells, begin, end);
      if (after < 0 || (after < end && text.charCodeAt(after) !== delimiterCode)) return null;
      begin = after + 1;
    }
    return cells;
  }

  /** Returns where the cell ends, or -1. */
  private addPlain(cells: string[], begin: number, end: number): number {
    const { text, delimiterCode } = this;
    let mayHaveSpace = false;
    let at = begin;
    for (; at < end; at++) {
      const code = text.charCodeAt(at);
      if (code === delimiterCode) break;
      if (code === quote || code === carriageReturn) return -1;
      if (code <= space || code > tilde) mayHaveSpace = true;
    }
    const cell = text.slice(begin, at);
    cells.push(mayHaveSpace ? cell.trim() : cell);
    return at;
  }

  /** Returns the offset after the closing quote, or -1. */
  private addQuoted(cells: string[], begin: number, end: number): number {
    const { text } = this;
    let cell = '';
    let from = begin + 1;
    for (let at = from; at < end; at++) {
      const code = text.charCodeAt(at);
      if (code === carriageReturn) return -1;
      if (code !== quote) continue;
      cell += text.slice(from, at);
      at++;
      if (at === end || text.charCodeAt(at) !== quote) {
        cells.push(cell);
        return at;
      }
      // Of two quotes, the second one is text.
      from = at;
    }
    return -1;
  }

  private parseRest(): readonly Parser.Row[] {
    const { rowsOf } = createRequire(import.meta.url)(
      compiledFile('history/read/foreign/csv-parser.js'),
    ) as typeof Parser;
    try {
      return rowsOf(this.text.slice(this.at), this.delimiter);
    } catch (error) {
      if (!(error instanceof Error && 'lines' in error)) throw error;
      // The library counts lines from the start of the rest.
      const message = error.message.replace(/ at line \d+/, '');
      throw new Malformed(`not CSV: ${message}`, { line: this.linesBeforeRest + Number(error['lines']) });
    }
  }
}

function hasText(cell: string): boolean {
  return cell.trim() !== '';
}
