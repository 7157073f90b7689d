/**
 * A map from small numbers to non-negative numbers. Clearing it takes constant time.
 */
import { grown } from '../../../base/grown.ts';

export class NumberMap {
  private values = new Int32Array(64);
  /** A key is in the map if its stamp is the current one. */
  private stamps = new Int32Array(64);
  private stamp = 0;
  private readonly keys: number[] = [];
  size = 0;

  clear(): void {
    this.stamp++;
    this.size = 0;
  }

  /** The value, or -1. */
  get(key: number): number {
    return this.stamps[key] === this.stamp ? this.values[key]! : -1;
  }

  set(key: number, value: number): void {
    if (key >= this.stamps.length) this.grow(key);
    if (this.stamps[key] !== this.stamp) this.keys[this.size++] = key;
    this.stamps[key] = this.stamp;
    this.values[key] = value;
  }

  /** The keys in the order in which they were first set, by index. */
  key(index: number): number {
    return this.keys[index]!;
  }

  private grow(key: number): void {
    this.values = grown(this.values, 2 * key);
    this.stamps = grown(this.stamps, 2 * key);
  }
}
