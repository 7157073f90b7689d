/**
 * Reads the cells of an event into a row of ids, if all columns have our own names. As with `ShapedLines`, any record may be left to
 * the general reader, but none may be read differently.
 */
import { type ColumnsBuilder, Row } from '../../columns/builder.ts';
import { absent } from '../../columns/columns.ts';

const names = ['index', 'time', 'process', 'type', 'f', 'key', 'value', 'node', 'error'] as const;
type Name = (typeof names)[number];

const natural = /^(?:0|[1-9]\d{0,14})$/;
const mostProcess = 999_999_999;
const mostCached = 4_096;

export class CsvEvents {
  readonly row = new Row();
  isIndexed = false;
  isTimed = false;
  private readonly header: readonly string[];
  /** The position of each column. That of a missing one is beyond the last. */
  private readonly at: Readonly<Record<Name, number>>;
  private readonly columns: ColumnsBuilder;
  private readonly valueOf: (cell: string) => unknown;
  private readonly ids: Readonly<Record<'f' | 'key' | 'node', Map<string, number>>> = {
    f: new Map(),
    key: new Map(),
    node: new Map(),
  };

  static canRead(header: readonly string[]): boolean {
    return header.includes('value') && header.every(name => names.some(own => own === name));
  }

  /** `valueOf` throws `Malformed`. */
  constructor(header: readonly string[], columns: ColumnsBuilder, valueOf: (cell: string) => unknown) {
    this.header = header;
    this.columns = columns;
    this.valueOf = valueOf;
    const positions = names.map(name => [name, header.includes(name) ? header.indexOf(name) : header.length]);
    this.at = Object.fromEntries(positions) as Record<Name, number>;
  }

  /** Fills `row`, or returns false. */
  read(cells: readonly string[]): boolean {
    const { row, at } = this;
    const type = cells[at.type];
    if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info') return false;
    if (cells.length !== this.header.length || cells[at.error]) return false;
    row.type = type;
    row.process = numberIn(cells[at.process]);
    this.isIndexed = Boolean(cells[at.index]);
    this.isTimed = Boolean(cells[at.time]);
    row.index = this.isIndexed ? numberIn(cells[at.index]) : 0;
    row.time = this.isTimed ? numberIn(cells[at.time]) : 0;
    if (row.process < 0 || row.process > mostProcess || row.index < 0 || row.time < 0) return false;
    const key = cells[at.key] ?? '';
    const node = cells[at.node] ?? '';
    const cell = cells[at.value] as string;
    const number = numberIn(cell);
    const value = number >= 0 ? number : this.valueOf(cell);
    // Without a key, a list may be a pair of a key and a value.
    if (key === '' && Array.isArray(value)) return false;
    row.f = this.idOf('f', cells[at.f] ?? '');
    row.key = key !== '' ? this.idOf('key', key) : this.missing(this.columns.keys);
    row.node = node !== '' ? this.idOf('node', node) : this.missing(this.columns.nodes);
    if (row.f === absent || (key !== '' && row.key === absent) || (node !== '' && row.node === absent)) return false;
    row.value = type === 'info' ? absent : this.columns.values.id(value, true);
    return true;
  }

  /** What an invocation lacks is null. */
  private missing(table: ColumnsBuilder['keys' | 'nodes']): number {
    return this.row.type === 'invoke' ? table.id(null, true) : absent;
  }

  /** Returns `absent` unless the cell is a plain word, or a key that is a natural number. */
  private idOf(name: 'f' | 'key' | 'node', cell: string): number {
    const ids = this.ids[name];
    const known = ids.get(cell);
    if (known !== undefined) return known;
    const { functions, keys, nodes } = this.columns;
    let id: number = absent;
    if (name === 'key' && natural.test(cell)) id = keys.id(Number(cell), true);
    else if (/^[a-z_/][\w./:-]*$/i.test(cell) && !/^(?:null|nil|none|true|false|n\/?a|nan)$/i.test(cell))
      id = { f: functions, key: keys, node: nodes }[name].id(cell, true);
    if (ids.size === mostCached) ids.clear();
    ids.set(cell, id);
    return id;
  }
}

/** Returns -1 unless the cell is a natural number. */
function numberIn(cell = ''): number {
  return natural.test(cell) ? Number(cell) : -1;
}
