/** Remembers the ids of the cells that recur in a column, by where each occurred before. So no string is made for them again. */
import { absent } from '../../columns/columns.ts';
import type { CsvRecords } from './csv-records.ts';

/** The id of a cell without text, in a column where that means a missing field. */
export const empty = -2;

const slotBits = 12;
/** A slot has the offset, the length and the id of a cell. */
const slotLength = 3;

export class CellIds {
  private readonly table: CsvRecords;
  private readonly column: number;
  private readonly find: (cell: string) => number;
  private readonly slots = new Int32Array(slotLength << slotBits).fill(-1);

  /** `column` is `absent` if the table lacks it. */
  constructor(table: CsvRecords, column: number, find: (cell: string) => number) {
    this.table = table;
    this.column = column;
    this.find = find;
  }

  /** Of the cell in the line that was split. */
  id(): number {
    const { column, slots, table } = this;
    if (column === absent) return empty;
    const { text, bounds } = table;
    const begin = bounds[column]!;
    const length = bounds[column + 1]! - 1 - begin;
    let hash = length;
    for (let at = 0; at < length; at++) hash = Math.imul(hash ^ text.charCodeAt(begin + at), 0x9e37_79b1);
    const slot = (hash >>> (32 - slotBits)) * slotLength;
    if (slots[slot + 1] === length) {
      const earlier = slots[slot]!;
      let same = 0;
      while (same < length && text.charCodeAt(earlier + same) === text.charCodeAt(begin + same)) same++;
      if (same === length) return slots[slot + 2]!;
    }
    const id = this.find(table.cell(column));
    slots[slot] = begin;
    slots[slot + 1] = length;
    slots[slot + 2] = id;
    return id;
  }
}
