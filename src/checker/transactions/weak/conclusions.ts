/**
 * One principle decides the weak levels. A transaction sees another one, which wrote a key, and reads that key from somebody else: then
 * what it read is the newer version. All such conclusions and no cycle: the level holds.
 */
import { countBelow } from '../../../base/bisect.ts';
import { grown } from '../../../base/grown.ts';
import { lastWriteOf } from '../columns.ts';
import { Edges, reason } from '../graph/edges.ts';
import { nobody, type Proof } from '../inference.ts';
import type { Given } from './given.ts';

export interface Conclusions {
  /** `forced`: seen before read from. `rw`: the reader found nothing at all, and so missed what it must have seen. */
  readonly edges: Edges;
  /** `seen` wrote the key of `access`, and the transaction that this read belongs to must see that. */
  add(seen: number, access: number, reader: number): void;
  /** As in `Inference`, for these edges. */
  prove(from: number, to: number, why: number): Proof;
}

export function createConclusions({ transactions, source, below, position }: Given): Conclusions {
  const edges = new Edges();
  /** By edge: the read that it follows from. */
  let accesses: Int32Array = new Int32Array(edges.from.length);
  return {
    edges,
    add(seen, access, reader) {
      const from = source[access]!;
      if (seen === from || seen === reader || seen === nobody) return;
      // Lists show the order of their writers, so this is known already. An edge for each element of each read would fill the memory.
      if (below !== null && from !== nobody && position[seen]! < position[from]!) return;
      if (from === nobody) edges.add(reader, seen, reason.rw);
      else edges.add(seen, from, reason.forced);
      if (edges.size > accesses.length) accesses = grown(accesses);
      accesses[edges.size - 1] = access;
    },
    prove(from, to, why) {
      let at = 0;
      while (edges.from[at] !== from || edges.to[at] !== to || edges.reasons[at] !== why) at++;
      const access = accesses[at]!;
      const key = transactions.key[access]!;
      if (why === reason.rw) return { accesses: [access, lastWriteOf(transactions, to, key)] };
      return {
        accesses: [lastWriteOf(transactions, from, key), lastWriteOf(transactions, to, key)],
        because: `#${countBelow(transactions.first, access + 1) - 1}, which must have seen #${from}, read from #${to}`,
      };
    },
  };
}
