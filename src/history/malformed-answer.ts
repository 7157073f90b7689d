/**
 * The errors of operations whose answer broke the protocol. Such an operation is `info`, but unlike one without an answer it may have been
 * answered wrongly. A history has only the text of the error, so the client writes it here, and `coverage` recognises it here.
 */
import { showValue } from '../base/text.ts';

/** Which node answered, and the type of the answer that it should have given: `read_ok`. */
type Expected = Readonly<Record<'node' | 'type', string>>;

export function answerOfOtherType({ node, type }: Expected, given: unknown): string {
  return `${node} answered with ${showValue(given)} instead of "${type}"`;
}

export function malformedAnswer({ node, type }: Expected, why: string): string {
  return `malformed ${type} of ${node}: ${why}`;
}

/** Whether the error is one of these two. */
export function isMalformedAnswer(error: string): boolean {
  return /^malformed \w+_ok of |^\S+ answered with .* instead of "\w+_ok"$/.test(error);
}
