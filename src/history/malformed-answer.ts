/**
 * The errors of operations whose answer broke the protocol, or showed a damaged value. No checker sees such an answer, although it may be
 * wrong. `coverage` recognises them by their codes.
 */
import { showValue } from '../base/text.ts';
import type { CodedError } from './error-code.ts';

/** Which node answered, and the type of the answer that it should have given: `read_ok`. */
type Expected = Readonly<Record<'node' | 'type', string>>;

export function answerOfOtherType({ node, type }: Expected, given: unknown): CodedError {
  return { error: `${node} responded with ${showValue(given)} instead of "${type}"`, errorCode: 'malformed-response' };
}

export function malformedAnswer({ node, type }: Expected, why: string): CodedError {
  return { error: `malformed ${type} from ${node}: ${why}`, errorCode: 'malformed-response' };
}

/** The error of an operation that reads a value in order to change it, and fails because no client can have written that. */
export function damagedValue(value: unknown): CodedError {
  const odd = Array.isArray(value) ? (value as readonly unknown[]).filter(each => !Number.isSafeInteger(each)) : [];
  const [part = value] = odd;
  // JSON would show Infinity as null.
  const shown = typeof part === 'number' ? part : showValue(part);
  return {
    error: `the store holds a corrupt value: ${odd.length > 0 ? 'a list with ' : ''}${shown}`,
    errorCode: 'corrupt-value',
  };
}

export function notBase64(value: unknown): CodedError {
  return { error: `the value is not a base64 string: ${showValue(value)}`, errorCode: 'malformed-response' };
}

/** An answer over HTTP that is declared as `ok`, and lacks what it should have. */
export function noValueAt(place: string, said: string): CodedError {
  return { error: `no value at ${place}: ${said}`, errorCode: 'missing-value' };
}

/** A line of a client program that is no answer to the open operation. */
export function noAnswer(shownLine: string, why: string): CodedError {
  return { error: `the client said ${shownLine}: ${why}`, errorCode: 'malformed-response' };
}

/** Whether the value is a list of whole numbers, as clients write it. */
export function isWholeList(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.every(Number.isSafeInteger);
}
