/**
 * Copies JSON, so that two nodes never share an object. It is several times as fast as `structuredClone`.
 */

export function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  // Spread first, so that a member named `__proto__` is one of the copy, too.
  const copy: Record<string, unknown> = { ...value };
  for (const name of Object.keys(copy)) copy[name] = copyOf(copy[name]);
  return copy;
}
