/** The `rw-kv` workload in the Maelstrom protocol. */
import { absentIsNull, anyValue, type Exchanges } from '../shared/maelstrom.ts';

export const maelstrom: Exchanges = {
  read: { fields: ({ key }) => ({ key }), result: anyValue('value'), observed: absentIsNull },
  write: { fields: ({ key, value }) => ({ key, value }) },
};
