/** Serial register transactions in Plume's format: 25 sessions, 10,000 keys and eight accesses each, half of them reads. */
import { randomFrom } from './random.mjs';

/**
 * `isGrouped` lists one session after the other, as Plume's own files do, instead of in commit order.
 * `isFractured` adds a last transaction that sees one write of the one before it, but the first version of its other key.
 */
export function plumeHistory({ count, isGrouped, isFractured }) {
  const random = randomFrom('plume');
  const [latest, oldest] = [new Map(), new Map()];
  const transactions = [];
  const add = (session, accesses) => {
    const text = accesses
      .map(([f, key, value]) => `${f}(${key},${value},${session},${transactions.length})\n`)
      .join('');
    transactions.push({ session, text });
  };
  let written = 0;
  const write = key => {
    latest.set(key, ++written);
    if (!oldest.has(key)) oldest.set(key, written);
    return ['w', key, written];
  };
  while (transactions.length < count) {
    const keys = new Set();
    while (keys.size < 8) keys.add(random.below(10_000));
    const accesses = Array.from(keys, key =>
      latest.has(key) && random.unit() < 0.5 ? ['r', key, latest.get(key)] : write(key),
    );
    add(random.below(25), accesses);
  }
  if (isFractured) {
    const [x, y] = oldest.keys();
    add(0, [write(x), write(y)]);
    add(1, [
      ['r', y, oldest.get(y)],
      ['r', x, latest.get(x)],
    ]);
  }
  if (isGrouped) transactions.sort((one, other) => one.session - other.session);
  return transactions.map(({ text }) => text).join('');
}
