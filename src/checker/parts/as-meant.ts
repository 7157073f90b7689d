/**
 * What only the whole history shows about its operations, before they are judged one by one.
 *
 * Appends to a log may be answered with their own entry, as in Jepsen. One `append 1 -> 1` may tell an offset just as well, so the
 * answers are offsets if any of them differs from its entry. And a counter must not grow beyond the numbers that are exact.
 *
 * How it can mislead: real offsets that all equal their entries are not judged.
 */
import { groupBy } from '../../base/group-by.ts';
import { addsExactly } from '../../base/sum.ts';
import { absent, ColumnOperations, columnsOf } from '../../history/columns/columns.ts';
import { allocate } from '../../history/columns/memory.ts';
import type { History } from '../../history/history.ts';
import { changeOf, counter } from '../../model/counter.ts';
import { log, tellsOffset } from '../../model/log.ts';
import type { Model } from '../../model/model.ts';
import { UnsupportedOperation } from '../unsupported.ts';

export function asMeant(model: Model, history: History, initial?: unknown): History {
  if (model === counter) requireExactSums(history, Number(initial ?? 0));
  return model === log ? withoutEchoes(history) : history;
}

export function requireExactSums({ operations }: History, initial = 0): void {
  // Most histories have no large number at all, which the table of their values shows at once.
  const limit = (Number.MAX_SAFE_INTEGER - Math.abs(initial)) / operations.length;
  const isLarge = (value: unknown): boolean => typeof value === 'number' && Math.abs(value) > limit;
  if (!isLarge(1) && !columnsOf(operations).values.some(isLarge)) return;
  const changes = [...operations].filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
  const huge = [...groupBy(changes, ({ key }) => key).values()].find(
    own => !addsExactly([initial, ...own.map(changeOf)].filter(Number.isInteger)),
  );
  if (!huge) return;
  throw new UnsupportedOperation(
    'the initial value and the changes of the counter together pass 2^53, so their sums may not be exact',
    {
      event: huge.at(-1)!.call,
      hint: 'use smaller numbers',
    },
  );
}

function withoutEchoes(history: History): History {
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
