/**
 * Reads the cells of an event into a row of ids, if all columns have our own names. As with `ShapedLines`, any record may be left to
 * the general reader, but none may be read differently.
 */
import { type ColumnsBuilder, Row } from '../../columns/builder.ts';
import { absent } from '../../columns/columns.ts';
import { isTuple } from './independent.ts';

const names = ['index', 'time', 'process', 'type', 'f', 'key', 'value', 'node', 'error'] as const;
type Name = (typeof names)[number];

const mostProcess = 999_999_999;
const mostDigits = 15;
const mostCached = 4_096;
const longestCached = 64;
const zero = 48;

export class CsvEvents {
  readonly row = new Row();
  isIndexed = false;
  isTimed = false;
  private readonly header: readonly string[];
  /** The position of each column, or `absent`. */
  private readonly at: Readonly<Record<Name, number>>;
  private readonly columns: ColumnsBuilder;
  private readonly valueOf: (cell: string) => unknown;
  private readonly functions: CellIds;
  private readonly keys: CellIds;
  private readonly values: CellIds;
  private readonly nodes: CellIds;
  private readonly errors: CellIds;

  static canRead(header: readonly string[]): boolean {
    return header.includes('value') && header.every(name => names.some(own => own === name));
  }

  /** `valueOf` throws `Malformed`. */
  constructor(header: readonly string[], columns: ColumnsBuilder, valueOf: (cell: string) => unknown) {
    this.header = header;
    this.columns = columns;
    this.valueOf = valueOf;
    this.at = Object.fromEntries(names.map(name => [name, header.indexOf(name)])) as Record<Name, number>;
    this.functions = new CellIds(cell => (isWord(cell) ? columns.functions.id(cell, true) : absent));
    this.nodes = new CellIds(cell => (isWord(cell) ? columns.nodes.id(cell, true) : absent));
    this.errors = new CellIds(cell => (isSentence(cell) ? columns.errors.id(cell, true) : absent));
    this.values = new CellIds(cell => columns.values.id(valueOf(cell), true));
    this.keys = new CellIds(cell => {
      const isPlain = isWord(cell) || numberIn(cell) >= 0 || /^"[^"\\\p{Control}]+"$/u.test(cell);
      return isPlain ? columns.keys.id(valueOf(cell) as string | number, true) : absent;
    });
  }

  /** Fills `row`, or returns false. */
  read(cells: readonly string[]): boolean {
    const { row, at } = this;
    const type = typeIn(cellAt(cells, at.type));
    if (type === null || cells.length !== this.header.length) return false;
    row.type = type;
    return this.readNumbers(cells) && this.readNames(cells) && this.readValue(cellAt(cells, at.value));
  }

  private readNumbers(cells: readonly string[]): boolean {
    const { row, at } = this;
    const index = cellAt(cells, at.index);
    const time = cellAt(cells, at.time);
    this.isIndexed = index !== '';
    this.isTimed = time !== '';
    row.process = numberIn(cellAt(cells, at.process));
    row.index = this.isIndexed ? numberIn(index) : 0;
    row.time = this.isTimed ? numberIn(time) : 0;
    return row.process >= 0 && row.process <= mostProcess && row.index >= 0 && row.time >= 0;
  }

  private readNames(cells: readonly string[]): boolean {
    const { row, at, columns } = this;
    const key = cellAt(cells, at.key);
    const node = cellAt(cells, at.node);
    const error = cellAt(cells, at.error);
    row.f = this.functions.idOf(cellAt(cells, at.f));
    if (row.f === absent) return false;
    row.key = key === '' ? this.missing(columns.keys) : this.keys.idOf(key);
    if (key !== '' && row.key === absent) return false;
    row.node = node === '' ? this.missing(columns.nodes) : this.nodes.idOf(node);
    if (node !== '' && row.node === absent) return false;
    row.error = error === '' || row.type === 'invoke' ? absent : this.errors.idOf(error);
    return error === '' || row.error !== absent;
  }

  private readValue(cell: string): boolean {
    const { row, columns } = this;
    if (row.type === 'info') {
      // It is no result, but must be well formed.
      this.valueOf(cell);
      row.value = absent;
      return true;
    }
    const number = numberIn(cell);
    row.value = number >= 0 ? columns.values.id(number, true) : this.values.idOf(cell);
    const lacksKey = row.type === 'invoke' && columns.keys.values[row.key] === null;
    return !(lacksKey && mayShowKey(columns.values.values[row.value]));
  }

  /** What an invocation lacks is null. */
  private missing(table: ColumnsBuilder['keys' | 'nodes']): number {
    return this.row.type === 'invoke' ? table.id(null, true) : absent;
  }
}

/** Remembers the ids of the cells that recur in a column. */
class CellIds {
  private readonly ids = new Map<string, number>();
  private readonly find: (cell: string) => number;

  constructor(find: (cell: string) => number) {
    this.find = find;
  }

  idOf(cell: string): number {
    if (cell.length > longestCached) return this.find(cell);
    const known = this.ids.get(cell);
    if (known !== undefined) return known;
    const id = this.find(cell);
    if (this.ids.size === mostCached) this.ids.clear();
    this.ids.set(cell, id);
    return id;
  }
}

function cellAt(cells: readonly string[], at: number): string {
  return at === absent ? '' : (cells[at] ?? '');
}

/** Returns the constant, which later steps compare faster than a part of the file. */
function typeIn(cell: string): Row['type'] | null {
  if (cell === 'invoke') return 'invoke';
  if (cell === 'ok') return 'ok';
  if (cell === 'fail') return 'fail';
  return cell === 'info' ? 'info' : null;
}

/** Returns -1 unless the cell is a natural number without leading zeros. */
function numberIn(cell: string): number {
  const { length } = cell;
  if (length === 0 || length > mostDigits || (length > 1 && cell.charCodeAt(0) === zero)) return -1;
  let number = 0;
  for (let at = 0; at < length; at++) {
    const digit = cell.charCodeAt(at) - zero;
    if (digit < 0 || digit > 9) return -1;
    number = number * 10 + digit;
  }
  return number;
}

const notText = /^(?:null|nil|none|true|false|n\/?a|nan)$/i;

function isWord(cell: string): boolean {
  return /^[a-z_/][\w./:-]*$/i.test(cell) && !notText.test(cell);
}

function isSentence(cell: string): boolean {
  return /^[a-z]/i.test(cell) && cell === cell.trim() && !notText.test(cell);
}

/** Whether `evidenceOf` may take it for a pair of a key and a value, which contradicts the earlier lines. */
function mayShowKey(value: unknown): boolean {
  return isTuple(value) && typeof value[1] === 'object';
}
