/** Caches the results of a pure function of a short string. The results are shared, so callers must not change them. */

const mostResults = 256;
const longestText = 4_096;

export function remembered<T>(compute: (text: string) => T): (text: string) => T {
  const results = new Map<string, T>();
  return text => {
    if (text.length > longestText) return compute(text);
    const known = results.get(text);
    if (known !== undefined) return known;
    const result = compute(text);
    if (results.size === mostResults) results.clear();
    results.set(text, result);
    return result;
  };
}
