/** A longer copy of a typed array; the rest is 0. */
export function grown<A extends Int32Array | Uint8Array>(array: A, length = 2 * array.length || 1): A {
  const larger = new (array.constructor as new (length: number) => A)(length);
  larger.set(array);
  return larger;
}
