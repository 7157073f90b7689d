/** The `list-append` workload in the Maelstrom protocol. */
import { type Exchanges, list } from '../shared/maelstrom.ts';

export const maelstrom: Exchanges = {
  txn: { fields: ({ value }) => ({ txn: value }), result: reply => list(reply, 'txn') },
};
