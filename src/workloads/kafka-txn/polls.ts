/** Polls may lag, and the final reads use another function. Neither excuses polls that have stopped returning messages. */
import type { History } from '../../history/history.ts';
import { greatestBefore } from '../shared/given-numbers.ts';
import { silenceOf } from '../shared/outside-faults.ts';
import { isAnswered } from './observations.ts';
import type { Batches } from './operations.ts';
import type { Logs } from './order.ts';

/** A message is due only once some client has read it. Until then, an open transaction may hide it. */
export function silentPolls({ operations, faults }: History, logs: Logs): string | null {
  const polls = [...operations].filter(each => each.f === 'poll' && isAnswered(each));
  for (const [log, entries] of logs) {
    const lastRead = greatestBefore(entries, {
      since: ({ message }) => message.reader?.return ?? Infinity,
      size: ({ offset }) => offset,
    });
    const attempts = polls.flatMap(operation => {
      const from = (operation.input as Readonly<Record<string, number>>)[log] ?? Infinity;
      const batches = operation.output as Batches;
      const isServed = Boolean(batches[log]?.length);
      // Other logs may have used up the size limit of the response.
      const isEmpty = Object.values(batches).every(batch => !batch?.length);
      return isServed || (isEmpty && (lastRead(operation.call)?.offset ?? -1) >= from) ? [{ operation, isServed }] : [];
    });
    const silence = silenceOf(`polls of log ${log}`, attempts, faults);
    if (silence) return silence;
  }
  return null;
}
