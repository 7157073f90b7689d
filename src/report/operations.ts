/**
 * The operations of a history as a report holds them: the same columns, with tables of text instead of values.
 *
 * A report of a hundred thousand reads of long lists must not be as long as all these lists, so long values are cut.
 */
import { showCount } from '../base/text.ts';
import { showKey } from '../checker/anomalies/words.ts';
import { columnsOf } from '../history/columns/columns.ts';
import { type History, hasTimes } from '../history/history.ts';
import { eventSpan, type ReportOperations } from './data.ts';

/** In characters. The longer the table of values, the shorter each value. */
const mostCharacters = 3_000_000;
const longestValue = 1_000;
const leastLimit = 80;

/** `cut`: how many keys, values and errors were cut. */
export function reportOperations(history: History): { readonly operations: ReportOperations; readonly cut: number } {
  const { errorCode: _, ...columns } = columnsOf(history.operations);
  const span = hasTimes(history) ? 1 : eventSpan;
  let cut = 0;
  const shorten = (text: string, limit: number): string => {
    if (text.length <= limit) return text;
    cut++;
    return `${text.slice(0, limit)}… (${showCount(text.length)} characters)`;
  };
  const limitFor = (table: readonly unknown[]): number =>
    Math.min(longestValue, Math.max(leastLimit, Math.floor(mostCharacters / (table.length + 1))));
  const operations: ReportOperations = {
    ...columns,
    length: history.operations.length,
    callTime: columns.callTime.map(time => time * span),
    returnTime: columns.returnTime.map(time => time * span),
    nodes: columns.nodes.map(name => shorten(name ?? '', 100)),
    functions: columns.functions.map(name => shorten(name, 100)),
    keys: columns.keys.map(key => (key === null ? '' : shorten(showKey(key), 200))),
    keysAsJson: columns.keys.map(key => shorten(JSON.stringify(key), 200)),
    values: columns.values.map(value => shorten(JSON.stringify(value) ?? '', limitFor(columns.values))),
    errors: columns.errors.map(error => shorten(error, limitFor(columns.errors))),
  };
  return { operations, cut };
}
