/** The `g-counter` workload in the Maelstrom protocol. */
import { type Exchanges, noNumber } from '../shared/maelstrom.ts';

export const maelstrom: Exchanges = {
  add: { fields: ({ value }) => ({ delta: value }) },
  read: { result: reply => number(reply['value'], '"value"') },
};

function number(value: unknown, what: string): number {
  if (typeof value !== 'number') throw noNumber(value, what, 'a number');
  return value;
}
