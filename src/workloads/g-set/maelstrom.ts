/** The `g-set` workload in the Maelstrom protocol. */
import { type Exchanges, list } from '../shared/maelstrom.ts';

export const maelstrom: Exchanges = {
  add: { fields: ({ value }) => ({ element: value }) },
  read: { result: reply => list(reply, 'value') },
};
