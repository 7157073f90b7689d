/**
 * The logs of the nodes, with the time of each line if it has a timestamp.
 *
 * Logs may have hundreds of megabytes, and a page must be small. The beginning and the end of a long log are kept, and
 * the lines between them are counted. Short logs leave their share to long ones.
 *
 * How it can mislead: if very much is left out, the number of lines is estimated from the average length of a line.
 */
import { closeSync, existsSync, fstatSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { inNumericOrder } from '../../base/text.ts';
import type { NodeLogText } from '../data.ts';
import { fairLimit } from './fair-limit.ts';
import { logClock } from './line-time.ts';

/** For all logs together. */
const mostBytes = 300_000;
/** For each log. */
const mostLines = 2_000;
const longestLine = 1_000;
/** In a longer gap the lines are estimated. */
const mostCountedBytes = 64 * 1024 * 1024;
const newline = 10;

/**
 * Logs in the order of the node names. `path` is a directory with a file for each node (`n1.log`); a missing directory
 * counts as empty. `zeroMs` is the wall-clock time of the beginning of the run.
 */
export function readNodeLogs(path: string, zeroMs: number): readonly NodeLogText[] {
  if (!existsSync(path)) return [];
  const files = readdirSync(path, { withFileTypes: true })
    .filter(entry => entry.isFile() && entry.name.endsWith('.log'))
    .map(({ name }) => ({ node: name.slice(0, -'.log'.length), file: join(path, name) }))
    .toSorted((left, right) => inNumericOrder(left.node, right.node));
  const limit = fairLimit(
    files.map(({ file }) => statSync(file).size),
    mostBytes,
  );
  return files.map(({ node, file }): NodeLogText => {
    const { begin, end, leftOut } = readEnds(file, limit);
    const timeOf = logClock(zeroMs);
    const lines = [...begin, ...end].map(({ bytes }) => {
      const text = textOf(bytes);
      const { time = null, isWholeSecond = false } = timeOf(text) ?? {};
      return { time, text, ...(isWholeSecond ? { isWholeSecond } : {}) };
    });
    return { node, lines, leftOut: leftOut === 0 ? null : { count: leftOut, after: begin.length } };
  });
}

/** Bytes that are not UTF-8 become U+FFFD. */
function textOf(bytes: Buffer): string {
  const whole = bytes.toString('utf8').replace(/\r$/, '');
  return whole.length <= longestLine ? whole : `${whole.slice(0, longestLine)}… (cut)`;
}

interface FileLine {
  /** Without the newline. */
  readonly bytes: Buffer;
  /** Where the line begins in the file. */
  readonly from: number;
  /** Where the next line begins. */
  readonly next: number;
}

interface Ends {
  readonly begin: readonly FileLine[];
  /** Empty when nothing is left out. */
  readonly end: readonly FileLine[];
  readonly leftOut: number;
}

/** Reads half of the limit from each end of the file. */
function readEnds(path: string, limit: number): Ends {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const half = size <= limit ? size : Math.floor(limit / 2);
    const head = linesAt(file, { from: 0, to: half });
    if (half === size && head.length <= mostLines) return { begin: head, end: [], leftOut: 0 };
    const begin = head.slice(0, mostLines / 2);
    // The last line was cut off and is left out, unless it is the only one.
    if (half < size && begin.length > 1 && begin.length === head.length) begin.pop();
    const beginEnd = begin.at(-1)?.next ?? 0;
    const tail = linesAt(file, { from: size - half, to: size }).slice(half < size ? 1 : 0);
    const end = tail.slice(-mostLines / 2);
    const gap = { from: beginEnd, to: end[0]?.from ?? size };
    const bytesPerLine = (beginEnd + size - gap.to) / (begin.length + end.length);
    return { begin, end, leftOut: linesWithin(file, gap, bytesPerLine) };
  } finally {
    closeSync(file);
  }
}

interface Range {
  readonly from: number;
  readonly to: number;
}

/** The first and the last line may be cut off. */
function linesAt(file: number, range: Range): FileLine[] {
  const bytes = readAt(file, range);
  const lines: FileLine[] = [];
  for (let from = 0; from < bytes.length; ) {
    const found = bytes.indexOf(newline, from);
    const end = found < 0 ? bytes.length : found;
    lines.push({ bytes: bytes.subarray(from, end), from: range.from + from, next: range.from + end + 1 });
    from = end + 1;
  }
  return lines;
}

function readAt(file: number, { from, to }: Range): Buffer {
  const buffer = Buffer.alloc(to - from);
  return buffer.subarray(0, readSync(file, buffer, 0, buffer.length, from));
}

function linesWithin(file: number, { from, to }: Range, bytesPerLine: number): number {
  if (to - from > mostCountedBytes) return Number(((to - from) / bytesPerLine).toPrecision(2));
  let count = 0;
  const step = 1024 * 1024;
  for (let at = from; at < to; at += step) {
    const bytes = readAt(file, { from: at, to: Math.min(at + step, to) });
    for (let found = bytes.indexOf(newline); found >= 0; found = bytes.indexOf(newline, found + 1)) count++;
  }
  return count;
}
