/**
 * `ordeal audit`: its flags. Those that it shares with `ordeal run` are defined there.
 */
import { Command, Option } from 'commander';
import { present } from '../../base/assert.ts';
import { collect, durationMs, somePath, wholeNumber } from '../flag-values.ts';
import { jobFlagsOf, perShard } from '../per-shard.ts';
import type { CommandLine } from '../run/run-session.ts';
import { configurationHere, subcommand as run } from '../run/run.ts';
import { type AuditFlags, auditSession } from './audit-session.ts';
import { resumedAudit } from './resume.ts';

const examples = `
Examples:
  $ ordeal audit                                   the configuration in this folder, for 10 minutes
  $ ordeal audit mariadb --set flush=2 --for 2m    is this setting safe?
  $ ordeal audit --bin "python3 node.py" -w lin-kv your own node (Maelstrom protocol)
  $ ordeal audit etcd --fault crash --fault disk   only some faults
  $ ordeal audit --resume                          continue after Ctrl-C or a crash
  $ ordeal audit --for 2h --shard 2/8 --seed 41    one of eight machines; merge with ordeal report

An audit tries each workload and each fault once, then combinations, then variations of episodes that showed unusual
behaviour. A violation of a claim fails it; one outside the claims is reported as observed. See docs/guides/audit.md.
`;

export const subcommand = new Command('audit')
  .description(
    'Tries every workload and fault that applies to a system, and reports which guarantees hold under which faults.',
  )
  .argument('[system]', present(run.registeredArguments[0]).description);

function group(title: string, ...shared: readonly string[]): Command {
  subcommand.optionsGroup(title);
  for (const name of shared) {
    const option = present(run.options.find(({ long }) => long === `--${name}`));
    subcommand.addOption(Object.assign(new Option(option.flags), option).helpGroup(title));
  }
  return subcommand;
}

group('What to audit:', 'bin', 'set', 'bug', 'profile', 'case', 'seed');
group('Budget:', 'jobs', 'shard', 'regressions', 'retry-errors')
  .addOption(
    perShard(
      new Option(
        '--for <duration>',
        'start episodes until this time has passed, not counting image builds (default: 10m)',
      ).argParser(durationMs),
    ),
  )
  .option('--episodes <count>', 'start at most this many episodes per system, over all shards', wholeNumber(1, 1e6))
  .addOption(
    perShard(
      new Option(
        '--resume',
        'continue the last audit in --out, with its flags and what is left of its budget',
      ).conflicts('dryRun'),
    ),
  )
  .option('--bail', 'stop at the first violation of a claim, without shrinking it');
group('Search:', 'slower', 'timeout')
  .option('-w, --workload <name>', 'try only this workload; repeatable', collect)
  .option('--exclude-workload <name>', 'leave out this workload; repeatable', collect)
  .option('--fault <name>', 'try only this fault family or kind; repeatable', collect)
  .option('--nodes <count>', 'fix the number of nodes (default: varied)', wholeNumber(1, 99))
  .option('--rate <number>', 'fix the operations per second; 0 means unlimited (default: varied)', wholeNumber(0, 1e6))
  .option('--concurrency <number>', 'fix the number of clients (default: varied)');
group('Checks:', 'consistency', 'converge-within', 'quarantine').addOption(
  new Option('--claims <name>', 'strong ignores the exceptions that the store or configuration declares').choices([
    'declared',
    'strong',
  ]),
);
group('Output:', 'out', 'quiet', 'json', 'reporter')
  .addOption(
    perShard(
      new Option(
        '--baseline <path>',
        'the output directory or audit-*.json of an earlier audit whose findings are replayed and compared (default: the last one in --out)',
      ).argParser(somePath),
    ),
  )
  .addOption(new Option('--dry-run', 'print the first episodes without running them').conflicts(['json', 'reporter']))
  .addHelpText('after', examples)
  .action(async (named: string | undefined, { resume, ...asked }: AuditFlags & { readonly resume?: boolean }) => {
    const { target, flags } = resume
      ? await resumedAudit(asked, commandLine(named, asked))
      : { target: named ?? configurationHere(asked), flags: asked };
    process.exitCode = await auditSession(target, { ...flags, given: commandLine(target, flags) });
  });

function commandLine(target: string | undefined, { resumed: _resumed, ...flags }: AuditFlags): CommandLine {
  return { command: 'audit', target, flags: jobFlagsOf(subcommand, flags) };
}
