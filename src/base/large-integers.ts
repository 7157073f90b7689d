/**
 * JavaScript rounds whole numbers beyond 2^53, such as 64-bit ids and times in nanoseconds. In a message they are text that
 * begins with an invisible mark, and `toJson` writes them as the numbers that they were.
 */

/** As `JSON.parse`, but a whole number that would be rounded becomes text with the mark. */
export function parseWithMarks(text: string): unknown {
  return JSON.parse(/\d{16}/.test(text) ? withMarks(text) : text);
}

const mark = '\u2060';
const textOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

function withMarks(line: string): string {
  const isRounded = (token: string): boolean => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
  return line.replace(textOrNumber, token => (isRounded(token) ? `"${mark}${token}"` : token));
}

/** As `JSON.stringify`, for a message or a part of one. */
export function toJson(value: unknown): string {
  return JSON.stringify(value).replace(/"\u2060(-?\d+)"/g, '$1');
}

/** The digits of a number that was too large, as text; any other value as it is. */
export function withoutMark(value: unknown): unknown {
  return typeof value === 'string' && value.startsWith(mark) ? value.slice(mark.length) : value;
}
