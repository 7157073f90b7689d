/**
 * Standard output and standard error. They may be lost before a command ends: a reader like `head` leaves, a terminal is closed, a
 * disk is full. The command goes on, because its verdict is its exit code, and because nodes have to be stopped.
 *
 * A command that has no verdict (`list`, `convert`, `report`) has failed when its output is lost, unless the reader had
 * enough of it.
 */
import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { exitCode, OrdealError } from '../base/errors.ts';
import { reasonOf } from '../base/host-error.ts';
import { hideInOwnWords } from '../base/secrets/secrets.ts';
import { printError } from './failure.ts';

let lost: NodeJS.ErrnoException | null = null;

/** Must be called before anything is written. */
export function outliveOutput(): void {
  process.stderr.on('error', () => undefined);
  process.stdout.on('error', error => {
    lost ??= error;
  });
  const terminals = [0, 1, 2].filter(isatty);
  process.on('exit', () => {
    // Node gives a terminal back its settings when it exits, and aborts when that terminal was closed.
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
    if (lost === null || hasLeft(lost)) return;
    const exit = printError(
      new OrdealError(`standard output is incomplete: ${reasonOf(lost)}`, {
        code: 'OUTPUT_LOST',
        exit: exitCode.unavailable,
      }),
    );
    process.exitCode ??= exit;
  });
}

/**
 * Hides secrets in everything that this process prints, whoever prints it. Also escapes the control characters that
 * `JSON.stringify` leaves as they are, and that a terminal would obey.
 */
export function makeSafe(stream: NodeJS.WriteStream): void {
  const write = stream.write.bind(stream) as (...parameters: readonly unknown[]) => boolean;
  const escaped = (control: string): string => `\\u00${control.charCodeAt(0).toString(16)}`;
  stream.write = (chunk: unknown, ...others: readonly unknown[]) =>
    write(typeof chunk === 'string' ? hideInOwnWords(chunk).replaceAll(/[\u0080-\u009f]/g, escaped) : chunk, ...others);
}

/** `process.exit` alone would drop what a slow reader has not taken yet. */
export function exitWhenWritten(): void {
  const waiting = [process.stdout, process.stderr].filter(stream => stream.writableLength > 0);
  void Promise.all(waiting.map(stream => new Promise(done => stream.write('', done)))).then(() => process.exit());
}

/** Whether this error ended standard output. It needs no further attention then. */
export function endedOutput(error: unknown): boolean {
  return error === lost;
}

function hasLeft({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EPIPE' || code === 'ECONNRESET' || process.stdout.isTTY;
}
