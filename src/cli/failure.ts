/**
 * Prints the error that ends a command: a user's error with its place and a hint, a bug in ordeal with its stack.
 */
import { styleText } from 'node:util';
import { type ExitCode, exitCode, formatPlace, OrdealError } from '../base/errors.ts';
import { explained } from '../base/host-error.ts';

/** Returns the exit code. */
export function printError(thrown: unknown): ExitCode {
  const error = explained(thrown);
  process.stderr.write(`${describeError(error)}\n`);
  return error instanceof OrdealError ? error.exit : exitCode.software;
}

export function describeError(thrown: unknown): string {
  const error = explained(thrown);
  const red = (text: string) => styleText('red', text, { stream: process.stderr });
  if (error instanceof OrdealError) {
    const lines = [`${red('error')} ${error.code}: ${error.message}`];
    if (error.place) lines.push(`   at: ${formatPlace(error.place)}`);
    if (error.hint) lines.push(` hint: ${error.hint}`);
    return lines.join('\n');
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return `${red('bug')} This is a bug in ordeal, not in your system. Please report it with these lines:\n${stack}`;
}
