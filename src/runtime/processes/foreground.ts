/**
 * Runs a command of the user in this terminal, as a shell does.
 *
 * Ctrl-C reaches the command too, so this process leaves it to the command how to end. SIGTERM and SIGHUP may be meant for this
 * process alone, and are passed on.
 *
 * How it can mislead: they are passed on to the command only, which has to end the processes that it has started.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { exitCode, OrdealError } from '../../base/errors.ts';

/**
 * Returns the exit code, as a shell does: 128 and its number when a signal ended the command. After a signal that was passed on it is
 * 130, however the command ends. Errors: `CANNOT_START`.
 */
export async function runInForeground(
  [program = '', ...args]: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<number> {
  let child: ChildProcess | undefined;
  let isInterrupted = false;
  const onSignal = (signal: NodeJS.Signals): void => {
    if (signal === 'SIGINT') return;
    isInterrupted = true;
    child?.kill(signal);
  };
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  for (const signal of signals) process.on(signal, onSignal);
  try {
    child = spawn(program, args, { stdio: 'inherit', env: { ...process.env, ...env } });
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    return isInterrupted ? exitCode.interrupted : (code ?? 128 + constants.signals[signal]);
  } catch (cause) {
    const hint = 'write it as in a shell, after two dashes: ordeal record -- npm test';
    throw new OrdealError(`${program} cannot be started: ${(cause as Error).message}`, {
      code: 'CANNOT_START',
      hint,
      cause,
    });
  } finally {
    for (const signal of signals) process.off(signal, onSignal);
  }
}
