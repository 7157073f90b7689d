/** Finds operations in a table with a header row. A cell holds JSON, an EDN collection, or plain text. */
import { isUtf8 } from 'node:buffer';
import { createRequire } from 'node:module';
import { compiledFile } from '../../../base/package-files.ts';
import { parseJson } from '../../json/parse.ts';
import { Malformed } from '../../malformed.ts';
import type { Block } from '../blocks.ts';
import type * as Parser from './csv-parser.ts';
import { numberIn } from './edn/meanings.ts';
import { EdnScanner } from './edn/scanner.ts';
import type { ForeignReader, OperationSource } from './foreign.ts';
import type { RawOperation } from './raw-operation.ts';
import { tableHeader } from './table-header.ts';

export class CsvRows implements OperationSource {
  readonly lost = null;
  passedOver = 0;
  private readonly reader: ForeignReader;
  private readonly blocks: Buffer[] = [];
  private readonly scanner = new EdnScanner();
  private records: Generator<RawOperation, null> | null = null;
  private line = 1;

  constructor(reader: ForeignReader) {
    this.reader = reader;
  }

  feed({ bytes, final }: Block): void {
    this.blocks.push(bytes);
    if (final) this.records = this.scan(Buffer.concat(this.blocks.splice(0)));
  }

  next(): RawOperation | null {
    return this.records?.next().value ?? null;
  }

  placeOf(): { readonly line: number; readonly column: number } {
    return { line: this.line, column: 1 };
  }

  private *scan(bytes: Buffer): Generator<RawOperation, null> {
    if (!isUtf8(bytes)) throw new Malformed('the text is not UTF-8');
    const { fields, operations } = this.reader;
    const header = tableHeader(bytes.toString('utf8', 0, 65_536), fields);
    if (!header) {
      const hint = 'begin with a row such as process,type,f,value, or name the columns with --field';
      throw new Malformed('the table has no header row', { hint });
    }
    const [first, ...rows] = parseRows(bytes, header.delimiter, header.above.length + 1);
    const names = first?.record.map(name => name.trim()) ?? [];
    const twice = names.find((name, at) => name !== '' && names.indexOf(name) < at);
    if (twice) throw new Malformed(`duplicate column "${twice}"`, { line: header.above.length + 1 });
    this.passedOver = header.above.filter(cells => cells.some(Boolean)).length;
    if (header.above.some(cells => cells.filter(Boolean).length > 2))
      operations.doubt('line', 'a row above the header may be an operation; move or remove it');
    const isInterval = !rows.some(({ record }) => record.some(cell => /^\s*:?invoke\s*$/i.test(cell)));
    for (const { record, info } of rows) {
      this.line = info.lines;
      // Joined files repeat the header.
      if (names.every((name, at) => record[at]?.trim() === name)) continue;
      if (record.length < names.findLastIndex(Boolean) + 1 || record.slice(names.length).some(Boolean)) {
        const hint = `keep empty cells, and quote those that contain ${JSON.stringify(header.delimiter)}`;
        throw new Malformed(`the row has ${record.length} cells, but the header has ${names.length}`, { hint });
      }
      const cells = names.flatMap((name, at): [string, unknown][] => {
        const isData = ['value', 'input', 'output'].includes(fields.fieldOf(name) ?? '');
        const cell = (isData ? record[at] : record[at]?.trim()) ?? '';
        // An empty time is kept, so that an error can name its column.
        const isKept = isData || (isInterval && ['call', 'return'].includes(fields.fieldOf(name) ?? ''));
        return cell !== '' || isKept ? [[name || `column ${at + 1}`, this.valueOf(cell, name)]] : [];
      });
      yield fields.operation(this.line, Object.fromEntries(cells));
    }
    return null;
  }

  private valueOf(cell: string, column: string): unknown {
    if (/^(?:|null|NULL|nil|None)$/.test(cell)) return null;
    if (/^(?:true|false)$/i.test(cell)) return cell.toLowerCase() === 'true';
    // A spreadsheet rounds long numbers when it writes them as 1.23457E+11.
    if (/^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+|E-\d+|E\+?0?\d)?$/.test(cell)) return numberIn(cell);
    if (this.reader.fields.fieldOf(column) === undefined) return cell;
    if (/^(?:-?\d(?:[.,]\d+)?E\+\d+|-?\d[\d.]*,[\d,.]+|#?N\/A|NA|NaN|-)$/.test(cell)) {
      const hint = 'export numbers unformatted, leave missing values empty, and write text and lists as JSON';
      throw new Malformed(`the cell ${cell} has several possible meanings`, { key: column, hint, isAmbiguous: true });
    }
    if (!/^(?:["[{(]|#\{)/.test(cell)) return cell;
    try {
      return parseJson(cell);
    } catch {
      return this.ednOf(cell);
    }
  }

  private ednOf(cell: string): unknown {
    this.scanner.seek(Buffer.from(cell));
    try {
      const value = this.scanner.value(1);
      return this.scanner.skip() < 0 ? value : cell;
    } catch {
      return cell;
    }
  }
}

function parseRows(bytes: Buffer, delimiter: string, fromLine: number): readonly Parser.Row[] {
  const { rowsOf } = createRequire(import.meta.url)(
    compiledFile('history/read/foreign/csv-parser.js'),
  ) as typeof Parser;
  try {
    return rowsOf(bytes, delimiter, fromLine);
  } catch (error) {
    throw error instanceof Error && 'lines' in error
      ? new Malformed(`not CSV: ${error.message}`, { line: Number(error['lines']) })
      : error;
  }
}
