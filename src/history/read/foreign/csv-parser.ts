/** The CSV library, in a module of its own so that only an irregular CSV file loads it. Import nothing but its types. */
import { parse } from 'csv-parse/sync';

export interface Row {
  readonly record: readonly string[];
  readonly info: { readonly lines: number };
}

/** Throws an error with the number of `lines` read. */
export function rowsOf(text: string, delimiter: string): readonly Row[] {
  return parse(text, {
    delimiter,
    record_delimiter: ['\r\n', '\n'],
    info: true,
    trim: true,
    relax_quotes: true,
    relax_column_count: true,
    skip_records_with_empty_values: true,
  }) as unknown as Row[];
}
