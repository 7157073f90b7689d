/** The `broadcast` workload in the Maelstrom protocol. */
import { type Exchanges, list } from '../shared/maelstrom.ts';

export const maelstrom: Exchanges = {
  broadcast: { fields: ({ value }) => ({ message: value }) },
  read: { result: reply => list(reply, 'messages') },
};
