/**
 * Finds where a JSON value would end, without checking that it is one. A line break must follow somewhere.
 */
const [newline, quote, comma] = [10, 34, 44];
const [openList, backslash, closeList, openMap, closeMap] = [91, 92, 93, 123, 125];
/** After this many bytes without a string or a nested value, a list is assumed to end at the next bracket. */
const longList = 64;

/** Returns the offset after the value. One that is not above `begin` means that there is no value. */
export function endOfValue(bytes: Buffer, begin: number): number {
  const first = bytes[begin]!;
  if (first === openList || first === openMap) return endOfNested(bytes, begin);
  let at = begin;
  if (first === quote) {
    let next = bytes[++at]!;
    while (next !== quote && next !== newline) next = bytes[++at]!;
    return next === quote ? at + 1 : -1;
  }
  for (let next = first; next !== comma && next !== closeMap && next !== newline; ) next = bytes[++at]!;
  return at;
}

function endOfNested(bytes: Buffer, begin: number): number {
  let depth = 1;
  let isFlat = bytes[begin] === openList;
  for (let at = begin + 1; ; at++) {
    const next = bytes[at]!;
    if (next === closeList || next === closeMap) {
      if (--depth === 0) return at + 1;
    } else if (next === newline) return -1;
    else if (next === openList || next === openMap) {
      depth++;
      isFlat = false;
    } else if (next === quote) {
      at = closingQuote(bytes, at);
      if (at < 0) return -1;
      isFlat = false;
    } else if (isFlat && at - begin === longList) return endOfFlatList(bytes, at);
  }
}

function endOfFlatList(bytes: Buffer, from: number): number {
  const end = bytes.indexOf(closeList, from);
  return end < bytes.indexOf(newline, from) ? end + 1 : -1;
}

/** Returns -1 if the line has none. */
function closingQuote(bytes: Buffer, begin: number): number {
  for (let at = begin + 1; bytes[at] !== newline; at++) {
    if (bytes[at] === quote) return at;
    if (bytes[at] === backslash && bytes[at + 1] !== newline) at++;
  }
  return -1;
}
