/** The `echo` workload in the Maelstrom protocol. */
import { anyValue, type Exchanges } from '../shared/maelstrom.ts';

export const maelstrom: Exchanges = {
  echo: { fields: ({ value }) => ({ echo: value }), result: anyValue('echo') },
};
