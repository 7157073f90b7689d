/** The liveness probe commits a transaction that writes a new key. */
import type { Probe } from '../../../generator/probe.ts';
import type { Writing } from './generate.ts';

export function transactionProbe(writing: Writing): Probe {
  return {
    async write(writer, fresh) {
      await writer.call({ f: 'txn', key: null, value: [[writing, fresh, fresh]] });
      return async reader => {
        const accesses = await reader.call({ f: 'txn', key: null, value: [['r', fresh, null]] });
        const found: unknown = Array.isArray(accesses) && Array.isArray(accesses[0]) ? accesses[0][2] : null;
        return Array.isArray(found) ? found.includes(fresh) : found === fresh;
      };
    },
  };
}
