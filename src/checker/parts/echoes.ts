/**
 * Appends to a log that are answered with their own entry, as in Jepsen. One `append 1 -> 1` may tell an offset just as well, so the
 * whole history decides: the answers are offsets if any of them differs from its entry.
 *
 * How it can mislead: real offsets that all equal their entries are not judged.
 */
import { absent, ColumnOperations, columnsOf } from '../../history/columns/columns.ts';
import { allocate } from '../../history/columns/memory.ts';
import type { History } from '../../history/history.ts';
import { log, tellsOffset } from '../../model/log.ts';
import type { Model } from '../../model/model.ts';

/** The same history, without the answers of its appends if all of them only repeat the entry. */
export function withoutEchoes(model: Model, history: History): History {
  if (model !== log) return history;
  const echoes: number[] = [];
  for (const operation of history.operations) {
    if (!tellsOffset(operation)) continue;
    if (operation.output !== operation.input) return history;
    echoes.push(operation.id);
  }
  if (echoes.length === 0) return history;
  const columns = columnsOf(history.operations);
  const { output } = allocate(history.operations.length);
  output.set(columns.output);
  for (const id of echoes) output[id] = absent;
  return { ...history, operations: new ColumnOperations({ ...columns, output }) };
}
