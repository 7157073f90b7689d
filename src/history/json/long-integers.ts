/** JSON from Go and Rust, whose 64-bit integers a double would round. */
import { Malformed } from '../malformed.ts';
import { parseJson } from './parse.ts';

/** Integers of 16 digits or more become strings. Throws `Malformed` with the line. */
export function parseWithLongIntegers(text: string, firstLine = 1): unknown {
  const exact = /\d{16}/.test(text)
    ? text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, word =>
        /^-?\d{16,}$/.test(word) ? `"${word}"` : word,
      )
    : text;
  try {
    return parseJson(exact);
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    const before = exact.slice(0, error.details.offset ?? 0);
    throw error.on({ line: firstLine + before.split('\n').length - 1, file: undefined });
  }
}
