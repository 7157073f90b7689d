/** `ordeal close`: its flags and help. What it does is in `close-session.ts`. */
import { Command, Option } from 'commander';
import { collect, durationMs, jobsOption, somePath } from '../flag-values.ts';
import type { CloseFlags } from './close-session.ts';

const examples = `
Examples:
  $ ordeal close lost-write-after-kill
  $ ordeal close lost-write-after-kill --from nights     also count the replays of downloaded nightly runs

Clean replays of earlier invocations count, but the plan runs at least once.
A gate replays at least one closed bug, and more as time allows. Any run that shows one fails.
The exit code is 0 if the bug was closed, 1 if its plan still fails, and 2 if there were too few clean replays.
`;

export const subcommand = new Command('close')
  .description("Replays the plan of a known bug on today's store, and marks the bug as fixed if it stays away.")
  .argument('<bug>', 'its name, or its file')
  .argument('[system]', 'as for ordeal run (default: the configuration in this folder, or else the system of the bug)')
  .addOption(
    new Option('--budget <duration>', 'time limit for the replays').argParser(durationMs).default(600_000, '10m'),
  )
  .option('--from <directory>', 'further results whose replays count; repeatable', collect)
  .addOption(jobsOption())
  .optionsGroup('As for ordeal run:')
  .option('--profile <name>', 'apply this profile of the configuration')
  .option('--bin <command>', 'the program of a node')
  .option('--set <key=value>', 'a setting of the system; repeatable', collect)
  .option('--known-bugs <folder>', 'the folder of the bug files', somePath)
  .option('--out <directory>', 'output directory for runs', '.ordeal')
  .addHelpText('after', examples)
  .action(async (bug: string, target: string | undefined, flags: CloseFlags) => {
    const { closeSession } = await import('./close-session.ts');
    process.exitCode = await closeSession({ bug, target }, flags);
  });
