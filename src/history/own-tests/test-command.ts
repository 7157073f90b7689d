/**
 * A test command: an executable in a container, whose name begins with when it may run. Many systems have such commands already,
 * because they were written for Antithesis.
 */
import type { NodeName } from '../../base/names.ts';
import type { CodedError, OperationErrorCode } from '../error-code.ts';
import { assertionsFunction } from './assertions.ts';

/** The workload of a system that is tested by what it brings along. */
export const ownTestsWorkload = 'own-tests';

export const commandKinds = [
  /** Once, before the first fault. */
  'first',
  /** Again and again, beside others of its kind. */
  'parallel_driver',
  /** Again and again, as the only driver. */
  'serial_driver',
  /** Once, as the only driver of its run. */
  'singleton_driver',
  /** Again and again, beside any driver. */
  'anytime',
  /** An end of a run: all faults are healed, and whatever still ran was killed. */
  'eventually',
  /** The other end: all faults are healed, and every command has ended by itself. */
  'finally',
] as const;
export type CommandKind = (typeof commandKinds)[number];

export interface TestCommand {
  /** The name of its file: `parallel_driver_write.py`. */
  readonly name: string;
  /** Those that have it. */
  readonly containers: readonly NodeName[];
}

/** Null for a name that no test command may have. */
export function commandKind(name: string): CommandKind | null {
  return commandKinds.find(kind => name.startsWith(`${kind}_`)) ?? null;
}

/** Whether it is a test that ran, or the question for its assertions, and no operation on data. */
export function isOfTests(f: string): boolean {
  return commandKind(f) !== null || f === assertionsFunction;
}

export function ofKind(commands: readonly TestCommand[], ...kinds: readonly CommandKind[]): readonly TestCommand[] {
  return commands.filter(({ name }) => kinds.some(kind => kind === commandKind(name)));
}

const killedExitCode = 128 + 9;

/** The error of a command that exited with a non-zero code. */
export function exitedWith(code: number, lastLine = ''): CodedError {
  return {
    error: `exit code ${code}${lastLine === '' ? '' : `: ${lastLine}`}`,
    errorCode: code === killedExitCode ? 'command-killed' : 'command-failed',
  };
}

export function hasExited(code: OperationErrorCode | undefined): boolean {
  return code === 'command-failed' || code === 'command-killed';
}
