/** A history in which every operation is translated. Ids and event indexes stay the same, and the tables are built anew. */
import type { History } from '../history.ts';
import type { Operation } from '../operation.ts';
import { ColumnsBuilder } from './builder.ts';
import { absent, ColumnOperations, columnsOf } from './columns.ts';
import { allocate } from './memory.ts';

export type Translation = Partial<Pick<Operation, 'f' | 'key' | 'input' | 'output'>>;

/** `translate` is called in order of invocation. */
export function rewritten(history: History, translate: (operation: Operation) => Translation): History {
  const { functions, keys, values } = new ColumnsBuilder();
  const { f, key, input, output } = allocate(history.operations.length);
  for (const before of history.operations) {
    const after = { ...before, ...translate(before) };
    f[after.id] = functions.id(after.f, true);
    key[after.id] = keys.id(after.key, true);
    input[after.id] = values.id(after.input ?? null, true);
    output[after.id] = after.output === undefined ? absent : values.id(after.output, true);
  }
  const tables = { functions: functions.values, keys: keys.values, values: values.values };
  return {
    ...history,
    operations: new ColumnOperations({ ...columnsOf(history.operations), f, key, input, output, ...tables }),
  };
}
