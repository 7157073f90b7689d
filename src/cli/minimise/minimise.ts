/**
 * `ordeal minimise`: the flags, and what they mean. What the command does is in `minimise-session.ts`.
 */
import { Command, Option } from 'commander';
import { collect, durationMs, jobsOption, somePath, wholeNumber } from '../flag-values.ts';
import { formatOption, independentOption } from '../reading.ts';
import type { MinimiseFlags } from './minimise-session.ts';

const examples = `
Examples:
  $ ordeal minimise                                  the last run
  $ ordeal minimise .ordeal/runs/20261121-*-7 --budget 30m --regressions test/regressions
  $ ordeal minimise history.edn --model cas-register   a history alone: nothing is run

Of a run, it tries plans with fewer faults, nodes, clients, keys and operations, and less time. A step is taken if the gravest
finding shows as often as before. The results are minimal-history.jsonl, minimal.html and, for a run,
minimal-plan.json. The exit code is 0 when they were written. Ctrl-C keeps what has been reached.
`;

export const subcommand = new Command('minimise')
  .description(
    'Makes a run that has failed smaller: a small plan that fails again at a known rate, and the smallest history.',
  )
  .argument('[run]', 'a run directory, or a history of any tool', '.ordeal/latest')
  .addOption(
    new Option('--budget <duration>', 'try no more steps after this time')
      .argParser(durationMs)
      .default(600_000, '10m'),
  )
  .option('--out <directory>', 'where the results go (default: the run directory; for a history, the current folder)')
  .optionsGroup('For a run:')
  .option(
    '--runs <count>',
    'repetitions by which each step is judged; more for a rare failure (default: 10)',
    wholeNumber(1, 1_000),
  )
  .addOption(jobsOption())
  .option('--regressions <folder>', 'also keep the plan there, instead of the one for the same finding', somePath)
  .optionsGroup('For a history alone, as with ordeal check:')
  .option('-m, --model <name>', 'what the data is (ordeal list models)')
  .option('--consistency <names>', 'levels of which the history must keep to one (ordeal list consistencies)')
  .option('-c, --checker <name>', 'a checker (ordeal list checkers), or a module that exports one; repeatable', collect)
  .addOption(formatOption())
  .addOption(independentOption())
  .addHelpText('after', examples)
  .action(async (target: string, flags: MinimiseFlags) => {
    const { minimiseSession } = await import('./minimise-session.ts');
    process.exitCode = await minimiseSession(target, flags);
  });
