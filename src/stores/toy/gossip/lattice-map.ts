/**
 * A map whose values only grow in the order of a lattice: the state of all replicated data types of this store.
 *
 * If `join` returns the least upper bound of two values, then joining maps entry by entry is commutative, associative
 * and idempotent. So replicas that have seen the same updates are equal, in whatever order and however often they saw
 * them.
 *
 * To find the differences of two replicas cheaply, the keys are distributed over buckets, each with a digest that is
 * kept up to date.
 *
 * How it can mislead: buckets with equal digests count as equal. With 32 bits, one difference in four billion stays
 * unnoticed until the bucket changes again.
 *
 * Source: Shapiro, Preguiça, Baquero, Zawirski, "Conflict-free Replicated Data Types" (2011).
 */

/** Returns the least upper bound, which is `mine` itself when `other` adds nothing. */
export type Join<V> = (mine: V, other: V) => V;

export type MapEntry<V> = readonly [key: string, value: V];

export const bucketCount = 64;

export class LatticeMap<V> {
  private readonly buckets: Map<string, V>[] = Array.from({ length: bucketCount }, () => new Map<string, V>());
  private readonly sums = new Int32Array(bucketCount);

  get(key: string): V | undefined {
    return this.bucketOf(key).get(key);
  }

  *entries(): IterableIterator<MapEntry<V>> {
    for (const bucket of this.buckets) yield* bucket;
  }

  /** A digest for each bucket. */
  digests(): readonly number[] {
    return [...this.sums];
  }

  bucketEntries(bucket: number): readonly MapEntry<V>[] {
    return [...(this.buckets[bucket] ?? [])];
  }

  /** Joins an entry. Returns the new value of the key, or null when nothing changed. */
  merge([key, other]: MapEntry<V>, join: Join<V>): V | null {
    const mine = this.get(key);
    const value = mine === undefined ? other : join(mine, other);
    if (value === mine) return null;
    this.set(key, value);
    return value;
  }

  /** Sets a value without a join. */
  set(key: string, value: V): void {
    this.delete(key);
    this.bucketOf(key).set(key, value);
    this.addToSum(key, hashEntry(key, value));
  }

  delete(key: string): void {
    const value = this.get(key);
    if (value === undefined) return;
    this.bucketOf(key).delete(key);
    this.addToSum(key, -hashEntry(key, value));
  }

  private bucketOf(key: string): Map<string, V> {
    return this.buckets[bucketIndex(key)] as Map<string, V>;
  }

  /** The digest is a sum, because that does not depend on the order, and an entry can be subtracted again. */
  private addToSum(key: string, hash: number): void {
    const index = bucketIndex(key);
    this.sums[index] = ((this.sums[index] as number) + hash) | 0;
  }
}

export function bucketIndex(key: string): number {
  return (hashText(key) >>> 0) % bucketCount;
}

function hashEntry(key: string, value: unknown): number {
  return hashText(`${key} ${JSON.stringify(value)}`);
}

/** FNV-1a, finished with the mixer of MurmurHash3. */
function hashText(text: string): number {
  let hash = 0x811c_9dc5 | 0;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x0100_0193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return (hash ^ (hash >>> 16)) | 0;
}
