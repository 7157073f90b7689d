/** Calls `ordeal report` in this process, because loading the command line takes far longer than a report of a short run. */
import { vi } from 'vitest';
import { printError } from '../../src/cli/failure.ts';
import { subcommand } from '../../src/cli/report.ts';

// The command loads these only when it needs them, which would count against the time limit of the first test.
await Promise.all([
  import('../../src/cli/bugs/evidence.ts'),
  import('../../src/config/nemesis/single-faults.ts'),
  import('../../src/orchestrator/judge-run.ts'),
]);

/** Returns what a process would. It changes the folder and the streams of this process for a moment, so calls must not overlap. */
export async function report(cwd: string, words: readonly string[]) {
  const output = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map(name =>
    vi.spyOn(process[name], 'write').mockImplementation(text => {
      output[name] += String(text);
      return true;
    }),
  );
  const before = process.cwd();
  try {
    process.chdir(cwd);
    const status = await subcommand.parseAsync(words, { from: 'user' }).then(() => process.exitCode ?? 0, printError);
    return { status, ...output };
  } finally {
    process.exitCode = undefined;
    process.chdir(before);
    for (const spy of spies) spy.mockRestore();
  }
}
