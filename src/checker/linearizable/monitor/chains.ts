/**
 * Groups numbers by their moments (or by any other small integers), as linked lists. That is fast enough to place millions of operations in time.
 */
export interface Chains {
  /** By moment: the first number of its list, or -1. */
  readonly head: Int32Array;
  /** By number: the next number in the same list, or -1. */
  readonly next: Int32Array;
}

/**
 * `moments`: the moment of each number 0, 1, ...; numbers with a moment of `limit` or more are left out. Each list
 * ascends, or descends if `isReversed`.
 */
export function chains(moments: Int32Array, limit: number, isReversed = false): Chains {
  const { length } = moments;
  const head = new Int32Array(limit).fill(-1);
  const next = new Int32Array(length).fill(-1);
  for (let index = 0; index < length; index++) {
    const number = isReversed ? index : length - 1 - index;
    const moment = moments[number]!;
    if (moment >= limit) continue;
    next[number] = head[moment]!;
    head[moment] = number;
  }
  return { head, next };
}
