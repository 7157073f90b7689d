#!/usr/bin/env node
/**
 * The command line. This file knows the names of the commands and how errors end. A command is loaded when it is called,
 * and the library that parses its flags with it, so `--help` answers at once.
 */
import { once } from 'node:events';
import nodeModule from 'node:module';
import type { Command } from 'commander';
import { byName } from '../base/by-name.ts';
import { exitCode } from '../base/errors.ts';
import { ordealVersion } from '../base/package-files.ts';
import { ifStillRunning } from '../base/time.ts';
import { printError, printStray } from './failure.ts';
import { exitWhenWritten, makeSafe, outliveOutput } from './output.ts';

interface CommandEntry {
  readonly name: string;
  readonly summary: string;
  readonly load: () => Promise<Command>;
  /** Translates flags that are written as another tool has them. */
  readonly translate?: (flags: readonly string[]) => Promise<readonly string[]>;
}

const commands: readonly CommandEntry[] = [
  {
    name: 'init',
    summary: 'write a configuration for what is in this folder',
    load: async () => (await import('./init/init.ts')).initCommand(),
  },
  {
    name: 'run',
    summary: 'drive a system through faults and judge what happened',
    load: async () => (await import('./run/run.ts')).runCommand(),
    translate: async flags => (await import('./run/maelstrom-flags.ts')).fromMaelstrom(flags),
  },
  {
    name: 'check',
    summary: 'judge recorded histories',
    load: async () => (await import('./check/check.ts')).checkCommand(),
  },
  {
    name: 'record',
    summary: "run your application's tests and find races in its transactions",
    load: async () => (await import('./record.ts')).recordCommand(),
  },
  {
    name: 'report',
    summary: 'show one run, or many, on a page',
    load: async () => (await import('./report.ts')).reportCommand(),
  },
  {
    name: 'minimise',
    summary: 'make a failure smaller: a plan that fails again, and the smallest history',
    load: async () => (await import('./minimise/minimise.ts')).minimiseCommand(),
  },
  {
    name: 'replay',
    summary: 'feed one node its recorded messages, under a debugger',
    load: async () => (await import('./replay.ts')).replayCommand(),
  },
  {
    name: 'convert',
    summary: 'write a recorded history in another format',
    load: async () => (await import('./convert.ts')).convertCommand(),
  },
  {
    name: 'client',
    summary: 'prove that a client program keeps the rules for its answers',
    load: async () => (await import('./client.ts')).clientCommand(),
  },
  {
    name: 'list',
    summary: 'show systems, workloads, nemeses, faults, checkers, models, bugs, findings',
    load: async () => (await import('./list.ts')).listCommand(),
  },
  {
    name: 'doctor',
    summary: 'show what this host can do, and what killed runs left behind',
    load: async () => (await import('./doctor/doctor.ts')).doctorCommand(),
  },
];

const overview = `Usage: ordeal COMMAND [options]

Puts a distributed store through its ordeal: breaks the network and the nodes, records every operation, and judges what
happened.

Commands (ordeal COMMAND --help explains every flag):
${commands.map(({ name, summary }) => `  ${name.padEnd(8)}  ${summary}`).join('\n')}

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
    const { load, translate } = byName(commands, { kind: 'command', name });
    const command = await load();
    await command
      .name(`ordeal ${name}`)
      .showHelpAfterError(`(ordeal ${name} --help explains every flag)`)
      .exitOverride(({ exitCode: status }) => process.exit(status === 0 ? exitCode.pass : exitCode.usage))
      .parseAsync(translate ? await translate(flags) : flags, { from: 'user' });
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
