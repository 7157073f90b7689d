/** The flags of `run` and `audit`: those of the configuration keys in `config/run-keys.ts`, and those that only a command has. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { JsonObject } from '../../base/json-object.ts';
import type { RunRequest } from '../../config/request.ts';
import { type Key, type OptionFacts, runKeys } from '../../config/run-keys.ts';
import { jsonSchemaOf } from '../../config/schema/read.ts';
import { parseSettings } from '../../config/settings.ts';
import type { Shard } from '../../orchestrator/episodes/draw.ts';
import { collect, durationMs, jobsFlag, somePath, wholeNumber } from '../flag-values.ts';
import { perShard } from '../per-shard.ts';
import { reporters } from './reporters.ts';

interface Flag extends OptionFacts {
  readonly flag: string;
  parse?(this: void, text: string, earlier: unknown): unknown;
  readonly words?: readonly string[];
  readonly conflicts?: readonly string[];
  readonly fallback?: string;
}

const sections: { readonly [C in 'run' | 'audit']: Readonly<Record<NonNullable<OptionFacts[C]>, string>> } = {
  run: {
    system: 'What to run:',
    workload: 'Workload:',
    faults: 'Faults:',
    checks: 'Checks:',
    episodes: 'Episodes: many short runs in parallel (docs/guides/nightly.md):',
    output: 'Output:',
  },
  audit: { system: 'What to audit:', budget: 'Budget:', search: 'Search:', checks: 'Checks:', output: 'Output:' },
};

const flags: readonly Flag[] = [
  ...[...runKeys.values()].flatMap(flagOf),
  { flag: '--profile <name>', help: 'apply this profile of the configuration', run: 'system', audit: 'system' },
  {
    flag: '--case <name>',
    help: 'run only this case of the configuration',
    run: 'system',
    audit: 'system',
    parse: collect,
  },
  { flag: '--watch', help: 'rerun when the configuration or your program changes, failed cases first', run: 'system' },
  {
    flag: '--runs <count>',
    help: 'number of repetitions, each with a different seed',
    run: 'system',
    parse: wholeNumber(1, 10_000),
  },
  {
    flag: '--retry-errors <count>',
    help: 'retry a run that ended in a harness error (exit codes 69 and 70); a run that found a violation is never retried',
    run: 'system',
    audit: 'budget',
    perShard: true,
    parse: wholeNumber(1, 10),
  },
  { flag: '--plan <file>', help: 'repeat an earlier run from its plan.json', run: 'system' },
  {
    flag: '--episodes <count>',
    help: 'number of episodes: runs of a few seconds, each with one to three faults',
    run: 'episodes',
    audit: 'budget',
    conflicts: ['runs', 'plan', 'watch'],
    parse: wholeNumber(1, 1e6),
    auditHelp: 'start at most this many episodes per system, over all shards',
  },
  {
    flag: '--for <duration>',
    help: 'start episodes until this time has passed',
    run: 'episodes',
    audit: 'budget',
    conflicts: ['runs', 'plan', 'watch'],
    perShard: true,
    parse: durationMs,
    auditHelp: 'start episodes until this time has passed, not counting image builds (default: 10m)',
  },
  {
    flag: '--learn',
    help: "combine the faults of the nemesis with the audit's planner; finds rare bugs sooner",
    run: 'episodes',
    conflicts: ['dryRun'],
  },
  {
    flag: '--shard <i/n>',
    help: 'run every n-th episode, starting with the i-th; all shards need the same --seed',
    run: 'episodes',
    audit: 'budget',
    perShard: true,
    parse: shardIn,
  },
  { ...jobsFlag, run: 'episodes', audit: 'budget', perShard: true },
  {
    flag: '--regressions <folder>',
    help: 'run the regression plans in this folder first, and save a plan there for each new finding',
    run: 'episodes',
    audit: 'budget',
    conflicts: ['watch'],
    parse: somePath,
  },
  {
    flag: '--bail',
    help: 'stop the run at the first linearizability violation (lin-kv only, without a quarantine)',
    run: 'checks',
    audit: 'budget',
    auditHelp: 'stop at the first violation of a claim, without shrinking it',
  },
  {
    flag: '--dry-run',
    help: 'print the plan and fault schedule of each case without running it',
    run: 'output',
    audit: 'output',
    conflicts: ['json', 'reporter'],
    auditHelp: 'print the first episodes without running them',
  },
  { flag: '--explain', help: 'print the value and source of each option', run: 'output', perShard: true },
  {
    flag: '--out <directory>',
    help: 'output directory for runs',
    run: 'output',
    audit: 'output',
    perShard: true,
    fallback: '.ordeal',
  },
  { flag: '-q, --quiet', help: 'print only the result', run: 'output', audit: 'output', perShard: true },
  {
    flag: '--verbose',
    help: 'print more: when each fault of a run begins and ends; every finding and gap of an audit',
    run: 'output',
    audit: 'output',
    perShard: true,
    conflicts: ['quiet'],
  },
  {
    flag: '--json',
    help: 'print the result as JSON, and everything else on standard error',
    run: 'output',
    audit: 'output',
    perShard: true,
  },
  {
    flag: '--reporter <name[=file]>',
    help: `also report the result as: ${reporters.map(({ name }) => name).join(', ')} (ordeal list reporters), or by a package or module`,
    run: 'output',
    audit: 'output',
    perShard: true,
    parse: collect,
  },
  {
    flag: '--resume',
    help: 'continue the last audit in --out, with its flags and what is left of its budget',
    audit: 'budget',
    perShard: true,
    conflicts: ['dryRun'],
  },
  { flag: '-w, --workload <name>', help: 'try only this workload', audit: 'search', parse: collect },
  { flag: '--exclude-workload <name>', help: 'leave out this workload', audit: 'search', parse: collect },
  { flag: '--fault <name>', help: 'try only this fault family or kind', audit: 'search', parse: collect },
  {
    flag: '--claims <name>',
    help: 'strong ignores the exceptions that the store or configuration declares',
    audit: 'checks',
    words: ['declared', 'strong'],
  },
  {
    flag: '--baseline <path>',
    help: 'the output directory or audit-*.json of an earlier audit whose findings are replayed and compared (default: the last one in --out)',
    audit: 'output',
    perShard: true,
    parse: somePath,
  },
];

export function withOptions(command: Command, name: 'run' | 'audit'): Command {
  for (const [section, title] of Object.entries(sections[name])) {
    for (const row of flags.filter(each => each[name] === section)) {
      const { flag, parse, words, conflicts = [], fallback } = row;
      const help = (name === 'audit' && row.auditHelp) || row.help;
      const option = new Option(flag, parse === collect ? `${help}; repeatable` : help).helpGroup(title);
      option.conflicts([...conflicts]).default(fallback);
      if (parse) option.argParser(parse);
      if (words) option.choices(words);
      command.addOption(row.perShard ? perShard(option) : option);
    }
  }
  return command;
}

/** The flags that override a configuration key. */
export function requestIn(given: object): RunRequest {
  const choices = [...runKeys.values()].flatMap(({ flag, sets }) => {
    const value = flag && (given as JsonObject)[new Option(flag).attributeName()];
    return value === undefined ? [] : [[sets, sets === 'settings' ? parseSettings(value as string[]) : value] as const];
  });
  return Object.fromEntries(choices);
}

/** The declaration of the key says how the flag is parsed. */
function flagOf({ flag, schema, ...facts }: Key): readonly Flag[] {
  if (flag === undefined) return [];
  const { type, minimum = 0, maximum = Infinity, enum: words, anyOf } = jsonSchemaOf(schema);
  const row = { ...facts, flag };
  if (type === 'integer') return [{ ...row, parse: wholeNumber(minimum, maximum) }];
  if (type === 'object' || anyOf?.some(each => each.type === 'array')) return [{ ...row, parse: collect }];
  return [words ? { ...row, words: words.map(String) } : row];
}

function shardIn(text: string): Shard {
  const [index = 0, count = 0] = /^(\d{1,4})\/(\d{1,4})$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw new InvalidArgumentError('It must have the form 2/8 (the second of eight shards, counted from 1).');
}
