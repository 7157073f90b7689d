/** Turns what the API returns into data that two versions can agree on. */

/** Fields that depend on the moment or the release, prose, and statistics of a search. Only their types are compared. */
const unstable = /^(ordeal|version|stats|seconds|startedAt|createdAt|sentences|reasons|notes|path|file|root)$/;
const deepest = 9;

/** Sentences may change, so a string with a space is only a string. `onlyTypes` is for results that depend on timing. */
export function snapshot(value, { onlyTypes = false, depth = 0 } = {}) {
  if (value === null || value === undefined) return value;
  if (typeof value === 'function' || depth > deepest) return typeof value;
  if (typeof value !== 'object') return onlyTypes || /[ /]/.test(String(value)) ? typeof value : value;
  const inner = (each, key = '') => snapshot(each, { onlyTypes: onlyTypes || unstable.test(key), depth: depth + 1 });
  if (!(Symbol.iterator in value))
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, inner(each, key)]));
  const items = [...value];
  // Catalogues may grow, so their entries are compared by name.
  const names = items.map(item => item?.name ?? item?.checker);
  if (items.length > 0 && names.every(Boolean) && new Set(names).size === items.length)
    return Object.fromEntries(items.map((item, at) => [names[at], inner(item)]));
  return onlyTypes ? 'list' : items.map(item => inner(item));
}

/** The snapshot of what a call returns, or the code of its error. */
export async function outcomeOf(call, options) {
  try {
    return { exit: 0, value: snapshot(await call(), options) };
  } catch (error) {
    return { exit: error.exit ?? 70, error: error.code ?? error.name };
  }
}
