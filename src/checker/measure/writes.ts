/** Which operations of a history write. */
import { columnsOf, outcomeCodes } from '../../history/columns/columns.ts';
import type { History } from '../../history/history.ts';
import { isWrite, readFunctionsIn } from '../../workloads/writes.ts';

export interface WriteCounts {
  readonly asked: number;
  readonly ok: number;
}

/** By operation id: 1 for a write, 0 for a read. */
export function writeFlags(history: History): Uint8Array {
  const { f, input, functions, values } = columnsOf(history.operations);
  const reads = readFunctionsIn(history);
  return new Uint8Array(f.length).map((_, id) =>
    Number(isWrite({ f: functions[f[id] as number] as string, value: values[input[id] as number] }, reads)),
  );
}

export function countWrites(history: History): WriteCounts {
  const { outcome } = columnsOf(history.operations);
  const counts = { asked: 0, ok: 0 };
  writeFlags(history).forEach((flag, id) => {
    counts.asked += flag;
    if (outcome[id] === outcomeCodes.ok) counts.ok += flag;
  });
  return counts;
}
