/**
 * Where the application asks for a statement.
 */
import { placesOf } from '../place.ts';
import { currentRequest } from '../request.ts';
import type { Origin } from '../statement.ts';
import type { PgClient } from './driver.ts';

/** A pool asks its client for the statement later, when the caller is no longer on the stack. */
let called: Origin | null = null;
/** Where a client was last taken from its pool. Some libraries send statements when nobody who asked for them is on the stack. */
export const takenAt = new WeakMap<object, readonly string[]>();

export function originOf(caller: (...args: never) => unknown, client?: PgClient): Origin {
  if (called) return called;
  const at = placesOf(caller);
  return { at: at.length === 0 && client ? (takenAt.get(client) ?? []) : at, request: currentRequest() };
}

/** Who has called the pool whose method is running; null when the client is called directly. */
export function callerOfPool(): Origin | null {
  return called;
}

export function calledFrom<T>(origin: Origin | null, call: () => T): T {
  const before = called;
  called = origin;
  try {
    return call();
  } finally {
    called = before;
  }
}
