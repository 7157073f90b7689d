/**
 * `ordeal run`: the flags, and what they mean. What the command does is in `run-session.ts`.
 */
import { existsSync } from 'node:fs';
import { Command, InvalidArgumentError, Option } from 'commander';
import { livenessModes } from '../../history/liveness.ts';
import { networkKinds } from '../../runtime/docker/spec.ts';
import { topologyNames } from '../../system/maelstrom/topology.ts';
import type { Shard } from '../../session/episodes/draw.ts';
import { collect, durationMs, jobsOption, somePath, wholeNumber } from '../flag-values.ts';
import { jobFlagsOf, perShard } from '../per-shard.ts';
import { reporters } from './reporters.ts';
import { type RunFlags, runSession } from './run-session.ts';
import { watchSession } from './watch.ts';

const examples = `
Examples:
  $ ordeal run
  $ ordeal run toy --bug lost-write --nemesis partition-primary
  $ ordeal run --bin "python3 examples/node.py" --workload lin-kv --nodes 3 --time-limit 30s
  $ ordeal run etcd --set reads=serializable --nemesis partition-primary
  $ ordeal run my-store.yaml --time-limit 1m       a configuration; flags override it
  $ ordeal run my-store.yaml --profile nightly     with one of its profiles
  $ ordeal run my-store.yaml --case bad --runs 5   one of its cases, five times: how often is the bug caught?
  $ ordeal run gate --case my-store                a folder of configurations, or one of them
  $ ordeal run my-store.yaml --attach my-project   a compose project that is already running
  $ ordeal run my-store.yaml --for 2h              as many short runs as fit into two hours, in parallel
  $ ordeal run --plan .ordeal/latest/plan.json     repeat an earlier run

Configuration keys match the flags. A configuration can also describe a custom store:
  system:                          a built-in system by name, or yours by image, build or compose
    image: my-store:1.2            (compose: docker-compose.yml, nodes: [a, b, c])
    command: [my-store, --name, '{node}', --peers, '{nodes:{peer}:7000,,}']
    nodes: 3
    data: /data
    ready: /health                 (or with a timeout: {http: /health, within: 2m})
    client:                        the client of a built-in system (etcd), a custom program ({command: [...]}), or HTTP:
      port: 8080
      functions:                   an unlisted response counts as an unknown outcome
        read:  {request: 'GET /kv/{key}', ok: {status: 200, value: $.value}, not-found: null}
        write: {request: {method: PUT, path: '/kv/{key}', body: {value: '{value}'}}, ok: [200, 204], fail: [503]}
        cas:   {request: {method: POST, path: '/kv/{key}', body: {from: '{from}', to: '{to}'}}, ok: 200, refused: 409}
  workload: lin-kv
  nemesis: [partition-primary, kill-one]
  time-limit: 30s
  profiles:                        named overrides: --profile nightly
    nightly: {time-limit: 10m, nemesis: swarm}
  matrix:                          one case per combination
    nemesis: [kill-one, pause-one]
    settings: [{reads: local}, {reads: quorum}]
  cases:                           one run each; the exit code is 0 when all have the expected verdict
    - {name: good, expect: pass}
    - {name: bad, settings: {reads: local}, expect: {verdict: fail, anomaly: not-linearizable}}
    - {name: weaker, same-history-as: bad, consistency: sequential, expect: pass}

Each run has its own directory; .ordeal/latest is the last one. Open report.html first. plan.json,
history.jsonl, verdict.json and the node logs are in the same directory.
A seed repeats the random choices (operations, faults, targets), not the timing of the machine.
`;

export const subcommand: Command = new Command('run')
  .description(
    'Starts a system, runs a workload while injecting network and node faults, heals it, and checks the recorded history.',
  )
  .argument(
    '[system]',
    'a built-in system (ordeal list systems), a configuration (.yaml, or a module that exports one by default), a folder of them, or a module that exports a system (default: ordeal.yaml or ordeal.config.js in this folder, or else toy)',
  )
  .optionsGroup('What to run:')
  .option('--bin <command>', 'a custom node: a command that speaks the Maelstrom protocol on stdin and stdout')
  .addOption(
    perShard(
      new Option(
        '--attach <project>',
        'test a running compose project instead of starting one; faults affect only containers labelled ordeal.faults=true',
      ),
    ),
  )
  .option('--nodes <count>', 'number of nodes (default: depends on the system, mostly 5)', wholeNumber(1, 99))
  .option('--set <key=value>', 'a setting of the system (ordeal list systems); repeatable', collect)
  .option('--bug <name>', 'plant a bug in the toy store (ordeal list bugs); repeatable', collect)
  .option('--profile <name>', 'apply this profile of the configuration')
  .option('--case <name>', 'run only this case of the configuration; repeatable', collect)
  .option('--watch', 'rerun when the configuration or your program changes, failed cases first')
  .option('--runs <count>', 'number of repetitions, each with a different seed', wholeNumber(1, 10_000))
  .addOption(
    perShard(
      new Option(
        '--retry-errors <count>',
        'retry a run that ended in a harness error (exit codes 69 and 70); a run that found a violation is never retried',
      ).argParser(wholeNumber(1, 10)),
    ),
  )
  .option('-s, --seed <text>', 'repeat the random choices of an earlier run (default: a new seed, which is printed)')
  .option('--plan <file>', 'repeat an earlier run from its plan.json')
  .optionsGroup('Workload:')
  .option('-w, --workload <name>', 'a workload (ordeal list workloads), or a module that exports one')
  .option('--time-limit <duration>', 'duration of the workload (default: 15s)')
  .option('--concurrency <number>', 'number of clients, or a multiple of the nodes (default: 2n)')
  .option(
    '--rate <number>',
    'operations per second across all clients; 0 means unlimited (default: 100)',
    wholeNumber(0, 1e6),
  )
  .option('--timeout <duration>', 'how long a client waits for a response (default: depends on the system, mostly 1s)')
  .addOption(
    oneOf('--topology <name>', 'the topology sent to nodes in the broadcast workload (default: grid)', topologyNames),
  )
  .optionsGroup('Faults:')
  .option(
    '-n, --nemesis <name>',
    'the faults to inject (ordeal list nemeses), or a custom YAML file; repeatable',
    collect,
  )
  .option(
    '--slower <factor>',
    'scale fault durations and intervals, for a system whose elections take seconds (default: depends on the system; default time limit: 15s times the factor)',
    wholeNumber(1, 1_000),
  )
  .option(
    '--latency <distribution>',
    'message latency between nodes: exponential:2ms, uniform:5ms or constant:0ms (default: exponential:2ms)',
  )
  .addOption(
    oneOf(
      '--network <kind>',
      'how nodes in Docker reach each other; the overlay can delay, duplicate and reorder packets on any kernel (default: direct)',
      networkKinds,
    ),
  )
  .optionsGroup('Checks:')
  .option(
    '-c, --checker <name>',
    'an additional checker (ordeal list checkers), or a module that exports one; repeatable',
    collect,
  )
  .option(
    '--consistency <names>',
    'consistency levels, such as sequential or snapshot-isolation; at least one must hold (ordeal list consistencies; default: what the system guarantees)',
  )
  .option(
    '--converge-within <duration>',
    'how long the replicas may take to converge after healing, once all of them respond; "never" does not require convergence (default: 10s)',
  )
  .addOption(
    oneOf(
      '--liveness <mode>',
      'whether the store must accept and show a new write after healing, within three times converge-within (default: required)',
      livenessModes,
    ),
  )
  .option(
    '-t, --threshold <text>',
    'a limit on a measurement, such as "recovery < 10s" (ordeal list thresholds); repeatable',
    collect,
  )
  .option('--quarantine <file>', 'a YAML file of known findings that do not fail the run (docs/guides/quarantine.md)')
  .option('--bail', 'stop the run at the first linearizability violation (lin-kv only, without a quarantine)')
  .optionsGroup('Episodes: many short runs in parallel (docs/guides/nightly.md):')
  .addOption(
    forEpisodes(
      '--episodes <count>',
      'number of episodes: runs of a few seconds, each with one to three faults',
    ).argParser(wholeNumber(1, 1e6)),
  )
  .addOption(
    perShard(forEpisodes('--for <duration>', 'start episodes until this time has passed').argParser(durationMs)),
  )
  .addOption(
    new Option(
      '--learn',
      "combine the faults of the nemesis with the audit's planner; finds rare bugs sooner",
    ).conflicts('dryRun'),
  )
  .addOption(
    perShard(
      new Option(
        '--shard <i/n>',
        'run every n-th episode, starting with the i-th; all shards need the same --seed',
      ).argParser(shardIn),
    ),
  )
  .addOption(jobsOption())
  .addOption(
    new Option(
      '--regressions <folder>',
      'run the regression plans in this folder first, and save a plan there for each new finding',
    )
      .conflicts('watch')
      .argParser(somePath),
  )
  .optionsGroup('Output:')
  .addOption(
    new Option('--dry-run', 'print the plan and fault schedule of each case without running it').conflicts([
      'json',
      'reporter',
    ]),
  )
  .addOption(perShard(new Option('--explain', 'print the value and source of each option')))
  .addOption(perShard(new Option('--out <directory>', 'output directory for runs').default('.ordeal')))
  .addOption(perShard(new Option('-q, --quiet', 'print only the result')))
  .addOption(
    perShard(
      new Option(
        '--verbose',
        'also print when each fault begins and ends (not for episodes or regression plans)',
      ).conflicts('quiet'),
    ),
  )
  .addOption(perShard(new Option('--json', 'print the result as JSON, and everything else on standard error')))
  .addOption(
    perShard(
      new Option(
        '--reporter <name[=file]>',
        `also report the result as: ${Object.keys(reporters).join(', ')} (ordeal list reporters); repeatable`,
      ).argParser(collect),
    ),
  )
  .addHelpText('after', examples)
  .action(async (named: string | undefined, { watch, ...flags }: RunFlags & { readonly watch?: boolean }) => {
    const target = named ?? configurationHere(flags);
    const given = { command: 'run', target, flags: jobFlagsOf(subcommand, flags) };
    process.exitCode = await (watch ? watchSession : runSession)(target, { ...flags, given });
  });

function forEpisodes(flags: string, description: string): Option {
  return new Option(flags, description).conflicts(['runs', 'plan', 'watch']);
}

function shardIn(text: string): Shard {
  const [index = 0, count = 0] = /^(\d{1,4})\/(\d{1,4})$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw new InvalidArgumentError('It must have the form 2/8 (the second of eight shards, counted from 1).');
}

function oneOf(flags: string, description: string, words: readonly string[]): Option {
  return new Option(flags, description).choices(words);
}

/** In the order in which they are looked for; `ordeal init` writes the first one. */
const usualNames = [
  'ordeal.yaml',
  'ordeal.yml',
  ...['js', 'mjs', 'ts', 'mts', 'cjs', 'cts'].map(type => `ordeal.config.${type}`),
];

/** The configuration in the current folder, unless flags choose a system. */
export function configurationHere({ bin, bug, plan }: Pick<RunFlags, 'bin' | 'bug' | 'plan'>): string | undefined {
  if (bin !== undefined || bug !== undefined || plan !== undefined) return undefined;
  return usualNames.find(name => existsSync(name));
}
