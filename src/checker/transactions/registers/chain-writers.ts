/**
 * The versions of each key, grouped by the chain of their writers, and in its order.
 */
import type { ChainCover } from './chain-cover.ts';
import type { Versions } from './versions.ts';

/** The versions `ofKey[i]` for `i` from `from` to `to` are those that the chain wrote to the key. */
export interface Run {
  readonly chain: number;
  readonly key: number;
  readonly from: number;
  to: number;
}

export interface ChainWriters {
  /** All versions of key `k` but the initial one: `ofKey[i]` for `i` from `firstOfKey[k]` to `firstOfKey[k + 1]`. */
  readonly firstOfKey: Int32Array;
  readonly ofKey: Int32Array;
  /** By chain. */
  readonly runs: readonly (readonly Run[])[];
}

export function writersByChain({ count, key, firstWritten }: Versions, { chains }: ChainCover): ChainWriters {
  const keys = firstWritten[0]!;
  const firstOfKey = new Int32Array(keys + 1);
  for (let version = keys; version < count; version++) firstOfKey[key[version]! + 1]!++;
  for (let each = 0; each < keys; each++) firstOfKey[each + 1]! += firstOfKey[each]!;
  const free = firstOfKey.slice(0, keys);
  const ofKey = new Int32Array(count - keys);
  const latest: (Run | undefined)[] = Array.from({ length: keys });
  const runs = chains.map((members, chain) => {
    const ofChain: Run[] = [];
    for (const t of members) {
      for (let version = firstWritten[t]!; version < firstWritten[t + 1]!; version++) {
        const itsKey = key[version]!;
        const at = free[itsKey]!++;
        ofKey[at] = version;
        let run = latest[itsKey];
        if (run?.chain !== chain) {
          run = { chain, key: itsKey, from: at, to: at };
          latest[itsKey] = run;
          ofChain.push(run);
        }
        run.to = at + 1;
      }
    }
    return ofChain;
  });
  return { firstOfKey, ofKey, runs };
}
