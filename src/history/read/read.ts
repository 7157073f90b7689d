/**
 * Reads a history from a file: ours, or one that another tool wrote. This is the door to every format.
 *
 * Memory is bounded by the columns of the history, not by the text. When the end is missing, as after a run that was
 * killed, everything before it is read and `truncated` says so. What is wrong anywhere else is refused with file, line
 * and column, and never guessed at.
 */
import { upgradeHistory } from '../../legacy/history.ts';
import type { History } from '../history.ts';
import { memberOffset } from '../json/scan.ts';
import { readApplication } from './application.ts';
import { type Block, readBlocks } from './blocks.ts';
import { EdnOperations } from './foreign/edn/edn.ts';
import { readForeign } from './foreign/foreign.ts';
import type { Independence } from './foreign/independent.ts';
import { JepsenLog } from './foreign/jepsen-log.ts';
import { JsonLines } from './foreign/json-lines.ts';
import { cannotGuess, type FormatName, guessFormat, headBytes } from './format.ts';
import { readRecorded } from './recorded.ts';

export interface ReadOptions {
  /**
   * `required`: only a history of ours is read. `optional`: also those of other tools, which have neither header nor
   * closing line.
   * @default 'required'
   */
  readonly header?: 'required' | 'optional';
  /** @default guessed from the first characters when the header is optional, else `jsonl` */
  readonly format?: FormatName;
  /**
   * Whether the values of another tool's history are pairs of key and value. In JSON Lines, `guess` means `no`.
   * @default 'guess'
   */
  readonly independent?: Independence;
}

/**
 * The history in this file. Gzip is recognised; `-` is standard input.
 *
 * Errors: `CANNOT_READ_HISTORY`, `MALFORMED_HISTORY` with the place, `UNKNOWN_FORMAT` when it cannot be guessed.
 */
export function readHistory(path: string, options: ReadOptions = {}): History {
  return upgradeHistory(readAsStored(path, options));
}

function readAsStored(path: string, options: ReadOptions): History {
  const { header = 'required', independent = 'guess' } = options;
  const file = fileName(path);
  const rest = readBlocks(path);
  try {
    const first = rest.next().value as Block;
    const blocks = withFirst(first, rest);
    const format = options.format ?? (header === 'required' ? 'jsonl' : guessFormat(first.bytes));
    switch (format) {
      case null:
        throw cannotGuess(file);
      case 'jsonl':
        if (header === 'required' || beginsWith('ordeal', first)) return readRecorded(file, blocks);
        if (beginsWith('transaction', first)) return readApplication(file, blocks);
        // In JSON Lines a key has a member of its own.
        return readForeign(file, blocks, independent === 'yes' ? 'yes' : 'no', JsonLines);
      default:
        return readForeign(file, blocks, independent, format === 'jepsen-log' ? JepsenLog : EdnOperations);
    }
  } finally {
    rest.return(undefined);
  }
}

/** How errors name the file. */
export function fileName(path: string): string {
  return path === '-' ? 'standard input' : path;
}

function* withFirst(first: Block, rest: Iterable<Block>): Generator<Block> {
  yield first;
  yield* rest;
}

/**
 * Whether the first line has this member. A line may be too long to be a text, but a header is short.
 */
function beginsWith(member: string, { bytes }: Block): boolean {
  const head = bytes.subarray(0, headBytes);
  const end = head.indexOf(10);
  const line = head.toString('utf8', 0, end < 0 ? head.length : end);
  return memberOffset(line.replace(/^\uFEFF/, ''), member) !== null;
}
