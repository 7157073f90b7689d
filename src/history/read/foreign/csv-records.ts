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

export class CsvRecords {
  /** The line on which the last record ends. */
  line = 0;
  private readonly text: string;
  private readonly delimiter: string;
  private readonly cell: RegExp;
  private at = 0;
  private rest: Iterator<Parser.Row, undefined> | null = null;
  private linesBeforeRest = 0;

  constructor(
    text: string,
    { delimiter, skippedLines }: { readonly delimiter: string; readonly skippedLines: number },
  ) {
    this.text = text;
    this.delimiter = delimiter;
    this.cell = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"|([^"${delimiter}]*))([${delimiter}]|$)`, 'y');
    for (; this.line < skippedLines; this.line++) this.at = this.endOfLine() + 1;
  }

  /** Returns the cells of the next record that is not empty, or null. Cells without quotes are trimmed. Throws `Malformed`. */
  next(): readonly string[] | null {
    const { text } = this;
    while (this.rest === null && this.at < text.length) {
      const end = this.endOfLine();
      const cells = this.cellsOf(text.slice(this.at, text.startsWith('\r\n', end - 1) ? end - 1 : end));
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

  /** Null if the line is left to the library. */
  private cellsOf(line: string): readonly string[] | null {
    if (!/["\s]/.test(line)) return line.split(this.delimiter);
    if (line.includes('\r')) return null;
    const cells: string[] = [];
    this.cell.lastIndex = 0;
    for (;;) {
      const found = this.cell.exec(line);
      if (found === null) return null;
      cells.push(found[1]?.replaceAll('""', '"') ?? (found[2] as string).trim());
      if (found[3] === '') return cells;
    }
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
