/**
 * Keeps the last result of an expensive function, which panels ask for in every frame.
 */

/** Repeats the last result as long as the arguments are the same, as by `===`. */
export function remembered<A extends readonly unknown[], R>(compute: (...args: A) => R): (...args: A) => R {
  let last: { readonly args: A; readonly result: R } | null = null;
  return (...args) => {
    if (!last?.args.every((arg, at) => arg === args[at])) last = { args, result: compute(...args) };
    return last.result;
  };
}
