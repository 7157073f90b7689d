/**
 * Standard input or a named pipe, as a stream that does not block: Ctrl-C and an early verdict end it even while the writer is silent.
 */
import { constants, openSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { addAbortSignal, type Readable } from 'node:stream';
import { orElse } from '../../base/or-else.ts';
import { unreadable } from './blocks.ts';

const isStandardInput = (path: string): boolean => path === '-' || path === '/dev/stdin';

export function isPipe(path: string): boolean {
  return isStandardInput(path) || orElse(() => statSync(path).isFIFO(), false);
}

/** Errors: `CANNOT_READ_HISTORY`. */
export async function* chunksOf(path: string, signal: AbortSignal): AsyncGenerator<Buffer> {
  try {
    yield* addAbortSignal(signal, isStandardInput(path) ? process.stdin : namedPipe(path));
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** A read through `fs` would hold a thread, for which the exit waits. */
function namedPipe(path: string): Readable {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  return new Socket({ fd, writable: false });
}
