/**
 * How every checker writes keys, requests, acknowledgements and moments in its explanations.
 */
import type { Key, Nanos } from '../../base/names.ts';
import { countOf, enumerate, showValue } from '../../base/text.ts';
import { formatNanos } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';

/** A plain name as it is, anything else as JSON. */
export function showKey(key: Key): string {
  return typeof key === 'string' && /^[\w.-]+$/.test(key) ? key : JSON.stringify(key);
}

/** ` on key 7`; nothing when the history has no keys. */
export function onKey(key: Key | null): string {
  return key === null ? '' : ` on key ${showKey(key)}`;
}

/** `put 5 on key x` */
export function showRequest(operation: Operation): string {
  const input = operation.input === null || operation.input === undefined ? [] : [showValue(operation.input)];
  return [operation.f, ...input].join(' ') + onKey(operation.key);
}

/** `n1 (#17)`, or `#17` when it is not bound to a node. */
export function atNode(operation: Operation): string {
  return operation.node === null ? `#${operation.id}` : `${operation.node} (#${operation.id})`;
}

/** `final reads of n1 (#17) and n2 (#18)`, or `final read #17` when it is not bound to a node. */
export function finalReads(reads: readonly Operation[]): string {
  const of = reads.some(({ node }) => node !== null) ? ' of' : '';
  return `final ${reads.length === 1 ? 'read' : 'reads'}${of} ${enumerate(reads.map(atNode))}`;
}

/** `put 5 on key x (#17) was acknowledged by n1 at 0.512 s`. */
export function acknowledged(operation: Operation): string {
  const by = operation.node === null ? '' : ` by ${operation.node}`;
  return `${showRequest(operation)} (#${operation.id}) was acknowledged${by} at ${moment(operation.returnTime, operation.return)}`;
}

/** A moment of the run: `0.512 s`. Where a history has no times, an event's time is its number: `event 17`. */
export function moment(time: Nanos, index: number): string {
  return index > 0 && time > 0 && time <= index + 1 ? `event ${index}` : formatNanos(time);
}

/** Ends an explanation that rests on more operations than it cites; empty if there are none. */
export function leftOut(count: number): string {
  if (count <= 0) return '';
  const verb = count === 1 ? 'is' : 'are';
  return ` ${countOf(count, 'more operation')} ${verb} needed to show this, and ${verb} omitted.`;
}
