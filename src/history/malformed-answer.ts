/**
 * The errors of operations whose answer broke the protocol, or showed a damaged value. No checker sees such an answer, although it may be
 * wrong. A history has only the text of the error, so the client writes it here, and `coverage` recognises it here.
 */
import { showValue } from '../base/text.ts';
import { whyUnrecorded } from './record/unrecordable.ts';

/** Which node answered, and the type of the answer that it should have given: `read_ok`. */
type Expected = Readonly<Record<'node' | 'type', string>>;

export function answerOfOtherType({ node, type }: Expected, given: unknown): string {
  return `${node} answered with ${showValue(given)} instead of "${type}"`;
}

export function malformedAnswer({ node, type }: Expected, why: string): string {
  return `malformed ${type} of ${node}: ${why}`;
}

/** The error of an operation that reads a value in order to change it, and fails because no client can have written that. */
export function damagedValue(value: unknown): string {
  const odd = Array.isArray(value) ? (value as readonly unknown[]).filter(each => !Number.isSafeInteger(each)) : [];
  const [part = value] = odd;
  // JSON would show Infinity as null.
  const shown = typeof part === 'number' ? part : showValue(part);
  return `the store holds a damaged value: ${odd.length > 0 ? 'a list with ' : ''}${shown}`;
}

export function notBase64(value: unknown): string {
  return `the value is not text in base64: ${showValue(value)}`;
}

/** An answer over HTTP that is declared as `ok`, and lacks what it should have. */
export function noValueAt(place: string, said: string): string {
  return `no value at ${place}: ${said}`;
}

/** Before an answer that is `ok` by its status, and not by its body. */
export const reportsAnError =
  'the answer reports an error, or just speaks of a timeout (declare with json or body which answers are ok): ';
/** Before the answer to a read that is declared as `not-found`. */
export const mayNotBeMissing = 'an answer that speaks of a timeout does not prove that the key is missing: ';

/** Whether the description of the client found a result, and we dropped it on a guess. A run may pass, but the node was not silent. */
export function isDoubted(error: string): boolean {
  return error.startsWith(reportsAnError) || error.startsWith(mayNotBeMissing);
}

/** A line of a client program that is no answer to the open operation. */
export function noAnswer(shownLine: string, why: string): string {
  return `the client said ${shownLine}: ${why}`;
}

/** Whether the value is a list of whole numbers, as clients write it. */
export function isWholeList(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.every(Number.isSafeInteger);
}

/** Why no checker has seen the answer of an operation with this error: one of those above, or that it could not be recorded. */
export function whyUnjudged(error: string): string | null {
  if (/^no value at .*: status \d/.test(error)) {
    return `${error}. If the store may answer so, declare what that means, with not-found or fail`;
  }
  const isMalformed =
    /^the store holds a damaged value: |^the value is not text in base64: |^the client said "|^the client program cannot be heard: .* (UTF-8|MiB)$|^malformed \w+_ok of |^\S+ answered with .* instead of "\w+_ok"$/;
  return isMalformed.test(error) ? error : whyUnrecorded(error);
}
