/** Finds the header row of a table: the first one that names two fields of an operation. Titles may precede it. */
import type { Fields } from './fields.ts';

export interface TableHeader {
  readonly delimiter: string;
  readonly above: readonly (readonly string[])[];
}

export function tableHeader(head: string, fields: Fields): TableHeader | null {
  for (const delimiter of [',', ';', '\t', '|']) {
    const rows = head.split('\n', 20).map(line => line.split(delimiter).map(cell => cell.replaceAll('"', '').trim()));
    const at = rows.findIndex(cells => cells.filter(cell => fields.fieldOf(cell)).length >= 2);
    if (at >= 0) return { delimiter, above: rows.slice(0, at) };
  }
  return null;
}
