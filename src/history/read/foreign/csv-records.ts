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

const [carriageReturn, quote] = [13, 34];

export class CsvRecords {
  /** The line on which the last record ends. */
  line = 0;
  readonly text: string;
  /** Where each cell of the line that was split begins. It ends one character before the next one. */
  readonly bounds: number[] = [];
  private readonly delimiter: string;
  private readonly delimiterCode: number;
  private at = 0;
  private nextLine = 0;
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

  /** Finds the cells of the next line without passing it. Returns their number, or 0 at the end and where the library must read. */
  split(): number {
    const { text, delimiterCode, bounds } = this;
    if (this.rest !== null || this.at >= text.length) return 0;
    const lineEnd = this.endOfLine();
    const end = lineEnd < text.length && text.charCodeAt(lineEnd - 1) === carriageReturn ? lineEnd - 1 : lineEnd;
    let count = 0;
    let at = this.at;
    for (; at <= end; at++) {
      bounds[count++] = at;
      if (at < end && text.charCodeAt(at) === quote) {
        at = this.endOfQuoted(at, end);
        if (at < 0 || (at < end && text.charCodeAt(at) !== delimiterCode)) return 0;
        continue;
      }
      for (; at < end; at++) {
        const code = text.charCodeAt(at);
        if (code === delimiterCode) break;
        if (code === quote || code === carriageReturn) return 0;
      }
    }
    bounds[count] = end + 1;
    this.nextLine = lineEnd + 1;
    return count;
  }

  /** A cell of the line that was split. One without quotes is trimmed. */
  cell(column: number): string {
    const { text, bounds } = this;
    const begin = bounds[column]!;
    const end = bounds[column + 1]! - 1;
    if (begin === end || text.charCodeAt(begin) !== quote) return text.slice(begin, end).trim();
    let cell = '';
    let from = begin + 1;
    for (let at = from; at < end - 1; at++) {
      if (text.charCodeAt(at) !== quote) continue;
      // Of two quotes, the second one is text.
      cell += text.slice(from, at);
      from = ++at;
    }
    return cell + text.slice(from, end - 1);
  }

  /** Moves past the line that was split. */
  pass(): void {
    this.at = this.nextLine;
    this.line++;
  }

  /** Returns the cells of the next record that is not empty, or null. Throws `Malformed`. */
  next(): readonly string[] | null {
    while (this.rest === null && this.at < this.text.length) {
      const length = this.split();
      if (length === 0) {
        this.linesBeforeRest = this.line;
        this.rest = this.parseRest().values();
        break;
      }
      const cells: string[] = [];
      while (cells.length < length) cells.push(this.cell(cells.length));
      this.pass();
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

  /** Returns the offset after the closing quote, or -1. */
  private endOfQuoted(begin: number, end: number): number {
    const { text } = this;
    for (let at = begin + 1; at < end; at++) {
      const code = text.charCodeAt(at);
      if (code === carriageReturn) return -1;
      if (code !== quote) continue;
      at++;
      if (at === end || text.charCodeAt(at) !== quote) return at;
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
