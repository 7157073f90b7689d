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
  init: { summary: 'write a configuration for what is in this folder', load: () => import('./init/init.ts') },
  run: { summary: 'drive a system through faults and judge what happened', load: () => import('./run/run.ts') },
  check: { summary: 'judge recorded histories', load: () => import('./check/check.ts') },
  record: {
    summary: "run your application's tests and find races in its transactions",
    load: () => import('./record.ts'),
  },
  report: { summary: 'show one run, or many, on a page', load: () => import('./report.ts') },
  minimise: {
    summary: 'make a failure smaller: a plan that fails again, and the smallest history',
    load: () => import('./minimise/minimise.ts'),
  },
  replay: { summary: 'feed one node its recorded messages, under a debugger', load: () => import('./replay.ts') },
  convert: { summary: 'write a recorded history in another format', load: () => import('./convert.ts') },
  client: { summary: 'prove that a client program keeps the rules for its answers', load: () => import('./client.ts') },
  list: {
    summary: 'show systems, workloads, nemeses, faults, checkers, models, bugs, findings',
    load: () => import('./list.ts'),
  },
  doctor: {
    summary: 'show what this host can do, and what killed runs left behind',
    load: () => import('./doctor/doctor.ts'),
  },
};

const summaries = Object.entries(commands).map(([name, { summary }]) => `  ${name.padEnd(8)}  ${summary}`);
const overview = `Usage: ordeal COMMAND [options]

Puts a distributed store through its ordeal: breaks the network and the nodes, records every operation, and judges what
happened.

Commands (ordeal COMMAND --help explains every flag):
${summaries.join('\n')}

Start here:
  $ ordeal init                         writes ordeal.yaml for the compose file or the program in this folder
  $ ordeal run                          five nodes of a small Raft store, 15 s of faults, a verdict
  $ ordeal run toy --bug stale-read     the same store with a planted bug: see how it is caught
  $ ordeal run --bin "python3 examples/node.py" --workload lin-kv
                                        your own node, in any language (Maelstrom protocol)
  $ ordeal check history.jsonl --model cas-register
                                        judge a history that another tool recorded
  $ ordeal record -- npm test           finds lost updates in your own code, if it uses PostgreSQL with the package pg
  $ ordeal report .ordeal               all runs on one page: nights, trends, what is new
  $ ordeal convert history.jsonl --to edn
                                        write a history for Jepsen's checkers

Exit codes:
  0 pass   1 fail: something happened that cannot happen   2 unknown: a search ran out of budget
  3 vacuous: nothing was tested   4 limit: no wrong answer, but a threshold was crossed   64 wrong usage
  69 this host cannot do it   70 a bug in ordeal or in your module, or a fault that could not be undone
  130 interrupted: what was recorded is saved and judged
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
    throw new Error('the command waits for a promise that nothing can settle any more');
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
