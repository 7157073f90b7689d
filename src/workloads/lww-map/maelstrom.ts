/** The `lww-map` workload in the Maelstrom protocol. */
import { absentIsNull, anyValue, type Exchanges } from '../shared/maelstrom.ts';

export const maelstrom: Exchanges = {
  put: { fields: ({ key, value }) => ({ key, value }) },
  remove: { fields: ({ key }) => ({ key }) },
  get: { fields: ({ key }) => ({ key }), result: anyValue('value'), observed: absentIsNull },
};
