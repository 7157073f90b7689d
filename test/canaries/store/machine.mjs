/** The `Machine` of the store in a real process. Its log survives kills; no canary of this store cuts the power. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export function machineOf({ id, nodes, folder, send }) {
  const log = join(folder, 'log');
  const lines = () => (existsSync(log) ? readFileSync(log, 'utf8').split('\n') : []);
  return {
    id,
    peers: nodes.filter(node => node !== id),
    send,
    random: Math.random,
    after: (delayMs, callback) => setTimeout(() => callback(), delayMs),
    disk: {
      // A kill can cut a record short, so each has a line of its own and ends with a mark.
      read: () => lines().flatMap(line => (line.endsWith(';') ? [JSON.parse(line.slice(0, -1))] : [])),
      append: record => appendFileSync(log, `\n${JSON.stringify(record)};`),
      flush() {},
    },
  };
}
