#!/usr/bin/env node
/**
 * The command line. This file knows the names of the commands and how errors end. A command is loaded when it is called,
 * and the library that parses its flags with it, so `--help` answers at once.
 */
import { once } from 'node:events';
import nodeModule from 'node:module';
import type { Command } from 'commander';
import { unknownName } from '../base/by-name.ts';
import { exitCode } from '../base/errors.ts';
import { ordealVersion } from '../base/package-files.ts';
import { ifStillRunning } from '../base/time.ts';
import { printError, printStray } from './failure.ts';
import { exitWhenWritten, makeSafe, outliveOutput } from './output.ts';

interface CommandEntry {
  readonly summary: string;
  readonly load: () => Promise<{ readonly subcommand: Command }>;
}

const commands: Readonly<Record<string, CommandEntry>> = {
  init: { summary: 'write a configuration for the project in this folder', load: () => import('./init/init.ts') },
  run: { summary: 'run a workload under faults and check the history', load: () => import('./run/run.ts') },
  check: { summary: 'check recorded histories', load: () => import('./check/check.ts') },
  record: {
    summary: "run your application's tests and find races in its transactions",
    load: () => import('./record.ts'),
  },
  report: { summary: 'write an HTML report of one run or many', load: () => import('./report.ts') },
  minimise: {
    summary: 'shrink a failure to a small plan and a minimal history',
    load: () => import('./minimise/minimise.ts'),
  },
  replay: { summary: 'replay the recorded messages of one node, for debugging', load: () => import('./replay.ts') },
  convert: { summary: 'write a recorded history in another format', load: () => import('./convert.ts') },
  client: { summary: 'test a client program against the client protocol', load: () => import('./client.ts') },
  list: {
    summary: 'show systems, workloads, nemeses, faults, checkers, models, bugs, findings',
    load: () => import('./list.ts'),
  },
  doctor: {
    summary: 'show which faults this host supports, and what killed runs left behind',
    load: () => import('./doctor/doctor.ts'),
  },
};

const summaries = Object.entries(commands).map(([name, { summary }]) => `  ${name.padEnd(8)}  ${summary}`);
const overview = `Usage: ordeal COMMAND [options]

Jepsen-style testing for distributed stores: injects network and node faults, records every operation, and checks the
history for consistency violations.

Commands (ordeal COMMAND --help explains every flag):
${summaries.join('\n')}

Start here:
  $ ordeal init                         write ordeal.yaml for the compose file or the program in this folder
  $ ordeal run                          five nodes of a small Raft store, 15 s of faults, a verdict
  $ ordeal run toy --bug stale-read     the same store with a planted bug: see how it is caught
  $ ordeal run --bin "python3 examples/node.py" --workload lin-kv
                                        your own node, in any language (Maelstrom protocol)
  $ ordeal check history.jsonl --model cas-register
                                        check a history that another tool recorded
  $ ordeal record -- npm test           find lost updates in your own code, if it uses PostgreSQL with the pg package
  $ ordeal report .ordeal               one report of all runs: nightly results, trends, new findings
  $ ordeal convert history.jsonl --to edn
                                        write a history for Jepsen's checkers

Exit codes:
  0 pass   1 fail: a violation or node crash was found   2 unknown: a check was inconclusive
  3 vacuous: nothing was tested   4 limit: no violation, but a threshold was crossed   64 usage error
  69 unavailable on this host   70 a bug in ordeal or in your module, or a fault that could not be undone
  130 interrupted: the partial history is saved and checked
`;

const removalMs = 15_000;
const closingMs = 1_000;

async function main([name, ...flags]: readonly string[]): Promise<void> {
  if (name === 'help' && flags.length > 0) return await main([...flags, '--help']);
  if (name === 'test') return await main(['run', ...(await import('./run/maelstrom-flags.ts')).asTest(flags)]);
  if (name === undefined) {
    process.stderr.write(overview);
    process.exitCode = exitCode.usage;
  } else if (['--help', '-h', 'help'].includes(name)) {
    process.stdout.write(overview);
  } else if (['--version', '-V'].includes(name)) {
    process.stdout.write(`${ordealVersion()}\n`);
  } else {
    const entry = Object.hasOwn(commands, name) ? commands[name] : undefined;
    if (!entry) throw unknownName({ kind: 'command', name }, Object.keys(commands));
    const { subcommand } = await entry.load();
    const words = name === 'run' ? (await import('./run/maelstrom-flags.ts')).fromMaelstrom(flags) : flags;
    await subcommand
      .name(`ordeal ${name}`)
      .showHelpAfterError(`(ordeal ${name} --help explains every flag)`)
      .exitOverride(({ exitCode: status }) => process.exit(status === 0 ? exitCode.pass : exitCode.usage))
      .parseAsync(words, { from: 'user' });
  }
}

// Node 22.1 and newer can keep compiled code from one start to the next.
(nodeModule as { readonly enableCompileCache?: () => void }).enableCompileCache?.();

for (const stream of [process.stdout, process.stderr]) makeSafe(stream);
outliveOutput();
// Also for a rejection that nothing handles. Node would exit with 1, which means "fail". The reapers remove the nodes.
process.on('uncaughtException', error => process.exit(printStray(error)));
try {
  const stuck = once(process, 'beforeExit').then(() => {
    throw new Error('the command is waiting for a promise that can never settle');
  });
  await Promise.race([main(process.argv.slice(2)), stuck]);
  // A module of the user's may still hold a socket or a timer.
  ifStillRunning(closingMs, exitWhenWritten);
} catch (error) {
  process.exitCode = printError(error);
  // The nodes may still be removed. But an engine that does not answer any more would keep this process alive for ever.
  ifStillRunning(removalMs, exitWhenWritten);
}
// Left to end by itself, Node removes the handlers of signals first, and a signal in that moment would replace the exit code.
process.on('beforeExit', () => process.exit());
