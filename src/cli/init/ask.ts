/** Questions to a user at a terminal. */
import { createInterface } from 'node:readline/promises';

export function isInteractive(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY && !process.env['CI'];
}

/** Returns undefined for any other reply, and at once if there is no terminal. */
export async function askYesOrNo(question: string, signal?: AbortSignal): Promise<boolean | undefined> {
  if (!isInteractive()) return undefined;
  // In the terminal's line mode, Ctrl-C raises the usual signal.
  const lines = createInterface({ input: process.stdin, terminal: false, signal });
  process.stderr.write(`${question} `);
  const { value = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  signal?.throwIfAborted();
  if (/^\s*y(es)?\s*$/i.test(value)) return true;
  return /^\s*no?\s*$/i.test(value) ? false : undefined;
}
