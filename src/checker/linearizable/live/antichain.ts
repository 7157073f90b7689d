/**
 * A set of configurations at one place of the history, none of which dominates another (see `packed.ts`).
 */
import { grown } from '../../../base/grown.ts';
import type { Configuration } from '../configuration/configuration.ts';
import type { OpenOperations } from '../configuration/open-operations.ts';
import { dominanceHash, dominates, pack, packedLength, unpack } from '../configuration/packed.ts';

export class Antichain {
  private open: OpenOperations;
  /** The configurations, packed one after the other. */
  private data = new Int32Array(64);
  private stride = 0;
  /** How many were added, including those that a later one dominates. */
  count = 0;
  /** By index: 1 if a later configuration dominates it. */
  private gone = new Uint8Array(16);
  /** By hash: the configuration that was added last, or -1. And by index: the one that was added before it. */
  private heads = new Int32Array(32).fill(-1);
  private before = new Int32Array(16);

  constructor(open: OpenOperations) {
    this.open = open;
  }

  /** Empties the set. It will contain configurations at this place. */
  begin(open: OpenOperations): void {
    this.open = open;
    this.stride = packedLength(open.words);
    this.count = 0;
    if (this.heads.length > 4096) this.heads = new Int32Array(32);
    this.heads.fill(-1);
  }

  /** Adds a copy of the configuration, unless another one dominates it. */
  add(configuration: Configuration): void {
    const { open, stride, count } = this;
    this.makeRoom();
    const { data, gone, before, heads } = this;
    const own = count * stride;
    pack(configuration, data, own);
    const head = dominanceHash(data, own, open) & (heads.length - 1);
    for (let other = heads[head]!; other >= 0; other = before[other]!) {
      if (gone[other] === 1) continue;
      if (dominates(data, other * stride, own, open)) return;
      if (dominates(data, own, other * stride, open)) gone[other] = 1;
    }
    gone[count] = 0;
    before[count] = heads[head]!;
    heads[head] = count;
    if (++this.count * 2 > heads.length) this.rehash();
  }

  /** Copies the configuration with this index into `configuration`. Returns false if a later one dominates it. */
  read(index: number, configuration: Configuration): boolean {
    if (this.gone[index] === 1) return false;
    unpack(configuration, this.data, index * this.stride);
    return true;
  }

  /** Returns the members of the set, packed one after the other. */
  packed(): Int32Array {
    const { data, stride, count, gone } = this;
    let length = 0;
    for (let index = 0; index < count; index++) if (gone[index] === 0) length += stride;
    const packed = new Int32Array(length);
    let at = 0;
    for (let index = 0; index < count; index++) {
      if (gone[index] === 1) continue;
      for (let from = index * stride; from < (index + 1) * stride; from++) packed[at++] = data[from]!;
    }
    return packed;
  }

  /** Makes room for another configuration. */
  private makeRoom(): void {
    const needed = (this.count + 1) * this.stride;
    if (needed > this.data.length) this.data = grown(this.data, Math.max(this.data.length * 2, needed));
    if (this.count < this.gone.length) return;
    this.gone = grown(this.gone);
    this.before = grown(this.before);
  }

  private rehash(): void {
    this.heads = new Int32Array(this.heads.length * 4).fill(-1);
    for (let index = 0; index < this.count; index++) {
      if (this.gone[index] === 1) continue;
      const head = dominanceHash(this.data, index * this.stride, this.open) & (this.heads.length - 1);
      this.before[index] = this.heads[head]!;
      this.heads[head] = index;
    }
  }
}
