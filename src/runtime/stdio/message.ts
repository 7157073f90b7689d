/**
 * Messages of the Maelstrom protocol: one JSON object per line, `{"src":"n1","dest":"n2","body":{...}}`.
 *
 * Standard output of a node is for messages only. Other lines are reported, never ignored, because a log line among the
 * messages is the most common mistake in a new node.
 *
 * JavaScript rounds whole numbers beyond 2^53, such as 64-bit ids and times in nanoseconds. In a message they are text that
 * begins with an invisible mark, and `toJson` writes them as the numbers that they were.
 *
 * How it can mislead: `src` is what the node claims. The network goes by the process that printed the line.
 */
import { isJsonObject } from '../../base/json-object.ts';
import type { NodeName } from '../../base/names.ts';

/** The payload. The protocol defines `type`, `msg_id` and `in_reply_to`; nodes define all other fields. */
export interface Body {
  readonly type?: unknown;
  readonly msg_id?: unknown;
  readonly in_reply_to?: unknown;
  readonly [field: string]: unknown;
}

export interface Message {
  readonly src: NodeName;
  readonly dest: NodeName;
  readonly body: Body;
}

/** Returns the message, or what is wrong with the line: `is not JSON`. */
export function parseMessage(line: string): Message | string {
  let value: unknown;
  try {
    value = parseWithMarks(line);
  } catch {
    return 'is not JSON';
  }
  if (!isJsonObject(value)) return 'is not an object';
  const { src, dest, body } = value;
  if (typeof src !== 'string') return 'has no "src"';
  if (typeof dest !== 'string') return 'has no "dest"';
  if (!isJsonObject(body)) return 'has no "body" that is an object';
  return { src, dest, body };
}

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
