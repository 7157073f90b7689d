/** The reference store of `kafka-txn`. Aborted messages use up offsets, as in Kafka. */
import type { Completion, Invocation } from '../../src/history/event.ts';
import type { Request } from '../../src/workloads/kafka-txn/operations.ts';

type Entry = [offset: number, message: unknown];

/** Which of the messages after the group's offset a consumer gets. */
export type Delivery = (log: string, pending: Entry[]) => Entry[];

export function logsWith(deliver: Delivery) {
  const logs: Record<string, Entry[]> = {};
  const groupOffsets: Record<string, number> = {};
  let end = 0;
  const from = (log: string, start = 0) => structuredClone((logs[log] ?? []).filter(([at]) => at >= start));
  const each = (names: string[], read: (log: string) => Entry[]) =>
    Object.fromEntries(names.map(log => [log, read(log)]));
  return ({ f, value }: Invocation): Completion => {
    if (f === 'read') return { type: 'ok', value: each(value as string[], from) };
    const starts = value as Record<string, number>;
    if (f === 'poll') return { type: 'ok', value: each(Object.keys(starts), log => from(log, starts[log])) };
    const { send, consume, abort } = value as Request;
    const offsets = send.map(() => end++);
    if (abort) return { type: 'fail' };
    const consumed = each(consume ? Object.keys(logs) : [], log => deliver(log, from(log, groupOffsets[log])));
    for (const [log, batch] of Object.entries(consumed)) for (const [at] of batch) groupOffsets[log] = at + 1;
    for (const [at, [log, message]] of send.entries()) (logs[log] ??= []).push([offsets[at]!, message]);
    return { type: 'ok', value: { offsets, ...(consume && { consumed }) } };
  };
}

export const transactionalLogs = {
  create: () => logsWith((_, pending) => pending),
  forge: (result: unknown, { f }: Invocation) =>
    f === 'transact' ? undefined : { ...(result as object), 0: [[1e6, 'invented']] },
};
