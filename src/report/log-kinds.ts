/** What can be told of a log line without knowing its store. It orders and groups lines, and never decides a verdict. */

const longestKind = 200;

/** Without the words that have a digit: times, names of nodes, counts, ids. */
export function kindOf(text: string, longest = longestKind): string {
  return text.slice(0, longest).replace(/[\w.:-]+/g, word => (/\d/.test(word) ? '#' : word));
}

/** The severe levels of common loggers. It may be given several lines. */
export const errorLevel =
  /ERROR|FATAL|PANIC|SEVERE|panic:|level"?[:=]"?(?:error|fatal|panic)|\[(?:ERR|FTL|error)\]|^[EF]\d{4} /m;

/** A line that ordeal wrote. */
export const ownMark = /^--- ordeal \S+ (.*) ---$/;

/** For all logs of a page together. */
export const pageLogBytes = 4 * 1024 * 1024;
