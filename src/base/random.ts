/**
 * Random streams that fork by label.
 *
 * A stream depends only on its path from the seed (`seed/nemesis/3/targets`), not on the numbers that were drawn before
 * it was forked. So the parts of a run draw the same numbers in whatever order they take turns, and a seed repeats our
 * choices even when the network is faster or slower.
 *
 * How it can mislead: the *same* path gives the same numbers. Fork with a counter for every repeated choice, as in
 * `fork('operation', 7)`, and never fork the same label twice.
 */
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import { assert } from './assert.ts';

export class Random {
  private readonly hash: number;
  private generator: RandomGenerator | null = null;

  private constructor(hash: number) {
    this.hash = hash;
  }

  /** The root stream of a seed. */
  static fromSeed(seed: string | number): Random {
    return new Random(mix(0x6f72_6465, seed));
  }

  /** Returns the stream with this name. The numbers that this stream has drawn do not matter. */
  fork(...labels: readonly (string | number)[]): Random {
    let hash = this.hash;
    for (const label of labels) hash = mix(hash, label);
    return new Random(hash);
  }

  /** Draws a whole number. Both bounds are included. */
  integer(low: number, high: number): number {
    this.generator ??= xoroshiro128plus(this.hash);
    return uniformInt(this.generator, low, high);
  }

  /** Draws a number in [0, 1). */
  fraction(): number {
    return this.integer(0, 0x3fff_ffff) / 0x4000_0000;
  }

  chance(probability: number): boolean {
    return this.fraction() < probability;
  }

  pick<T>(items: readonly T[]): T {
    assert(items.length > 0, 'pick needs at least one item');
    return items[this.integer(0, items.length - 1)] as T;
  }

  /** Returns a copy in a uniformly random order (Fisher-Yates). */
  shuffle<T>(items: readonly T[]): T[] {
    const result = [...items];
    for (let last = result.length - 1; last > 0; last--) {
      const other = this.integer(0, last);
      [result[last], result[other]] = [result[other] as T, result[last] as T];
    }
    return result;
  }

  /** Draws from the exponential distribution with this mean. */
  exponential(mean: number): number {
    return -Math.log(1 - this.fraction()) * mean;
  }
}

/** FNV-1a over the label and then the finaliser of MurmurHash3, so that `a/1` and `a/2` give unrelated streams. */
function mix(hash: number, label: string | number): number {
  let value = (hash ^ 0x811c_9dc5) | 0;
  if (typeof label === 'number' && label >= 0 && label === (label | 0)) value = withDigits(value, label);
  else {
    const text = String(label);
    for (let index = 0; index < text.length; index++) value = withCharacter(value, text.charCodeAt(index));
  }
  value = withCharacter(value, 0x2f);
  value = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2_ae35);
  return (value ^ (value >>> 16)) | 0;
}

/** Hashes a counter as its text. Every operation forks by counters, and making their strings is slow. */
function withDigits(hash: number, counter: number): number {
  return withCharacter(counter < 10 ? hash : withDigits(hash, (counter / 10) | 0), 0x30 + (counter % 10));
}

function withCharacter(hash: number, code: number): number {
  return Math.imul(hash ^ code, 0x0100_0193);
}
