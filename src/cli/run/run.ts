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
  $ ordeal run my-store.yaml --profile nightly     with the choices of one of its profiles
  $ ordeal run my-store.yaml --case bad --runs 5   one of its cases, five times: how often is the bug caught?
  $ ordeal run gate --case my-store                a folder of configurations, or those of one of them
  $ ordeal run my-store.yaml --attach my-project   the cluster that docker compose has started already
  $ ordeal run my-store.yaml --for 2h              as many short runs as fit into two hours, side by side
  $ ordeal run --plan .ordeal/latest/plan.json     the same choices again

A configuration has the same words as the flags. It can also describe a store of your own:
  system:                          a built-in system by its name, or yours by image, build or compose
    image: my-store:1.2            (compose: docker-compose.yml, nodes: [a, b, c])
    command: [my-store, --name, '{node}', --peers, '{nodes:{peer}:7000,,}']
    nodes: 3
    data: /data
    ready: /health                 (or how long it may take as well: {http: /health, within: 2m})
    client:                        the client of a built-in system (etcd), a program of yours ({command: [...]}), or HTTP:
      port: 8080
      functions:                   an answer that is not listed means that nobody knows whether the operation took effect
        read:  {request: 'GET /kv/{key}', ok: {status: 200, value: $.value}, not-found: null}
        write: {request: {method: PUT, path: '/kv/{key}', body: {value: '{value}'}}, ok: [200, 204], fail: [503]}
        cas:   {request: {method: POST, path: '/kv/{key}', body: {from: '{from}', to: '{to}'}}, ok: 200, refused: 409}
  workload: lin-kv
  nemesis: [partition-primary, kill-one]
  time-limit: 30s
  profiles:                        other choices for another occasion: --profile nightly
    nightly: {time-limit: 10m, nemesis: swarm}
  matrix:                          a case for each combination
    nemesis: [kill-one, pause-one]
    settings: [{reads: local}, {reads: quorum}]
  cases:                           one run each; the exit code is 0 when all of them come out as expected
    - {name: good, expect: pass}
    - {name: bad, settings: {reads: local}, expect: {verdict: fail, anomaly: not-linearizable}}
    - {name: weaker, same-history-as: bad, consistency: sequential, expect: pass}

Each run keeps its files in a directory of its own; .ordeal/latest is the last one. Open report.html first. plan.json,
history.jsonl, verdict.json and the logs of the nodes are beside it.
A seed repeats the choices (operations, faults, targets), not the timing of the machine.
`;

export const subcommand = new Command('run')
  .description(
    'Starts a system, lets clients use it while the network and the nodes fail, heals it, and judges the recorded history.',
  )
  .argument(
    '[system]',
    'a built-in system (ordeal list systems), a configuration (.yaml, or a module that exports one by default), a folder of them, or a module that exports a system (default: ordeal.yaml or ordeal.config.js in this folder, or else toy)',
  )
  .optionsGroup('What to run:')
  .option('--bin <command>', 'your own node: a command that speaks the Maelstrom protocol on stdin and stdout')
  .option(
    '--attach <project>',
    'a compose project that already runs, instead of starting one; faults hit only containers with the label ordeal.faults=true',
  )
  .option('--nodes <count>', 'number of nodes (default: depends on the system, mostly 5)', wholeNumber(1, 99))
  .option('--set <key=value>', 'a setting of the system (ordeal list systems); repeatable', collect)
  .option('--bug <name>', 'plant a bug in the toy store (ordeal list bugs); repeatable', collect)
  .option('--profile <name>', 'take the choices of this profile of the configuration')
  .option('--case <name>', 'run only this case of the configuration; repeatable', collect)
  .option('--watch', 'run again when the configuration or your program changes; what failed comes first')
  .option('--runs <count>', 'repeat everything this often, each time with another seed', wholeNumber(1, 10_000))
  .option(
    '--retry-errors <count>',
    'try a run again that said nothing about the system (exit codes 69 and 70); one that failed never is',
    wholeNumber(1, 10),
  )
  .option('-s, --seed <text>', 'repeat the choices of an earlier run (default: a new seed, which is printed)')
  .option('--plan <file>', 'repeat an earlier run: its plan.json holds every choice')
  .optionsGroup('What the clients do:')
  .option('-w, --workload <name>', 'a workload (ordeal list workloads), or a module that exports one')
  .option('--time-limit <duration>', 'how long the clients work (default: 15s)')
  .option('--concurrency <number>', 'number of clients, or a multiple of the nodes (default: 2n)')
  .option(
    '--rate <number>',
    'operations per second over all clients; 0 means as fast as they are answered (default: 100)',
    wholeNumber(0, 1e6),
  )
  .option('--timeout <duration>', 'how long a client waits for an answer (default: depends on the system, mostly 1s)')
  .addOption(
    oneOf('--topology <name>', 'the neighbours that broadcasting nodes are told (default: grid)', topologyNames),
  )
  .optionsGroup('What goes wrong:')
  .option('-n, --nemesis <name>', 'the faults (ordeal list nemeses), or a YAML file of yours; repeatable', collect)
  .option(
    '--slower <factor>',
    'stretch the faults and the time between them, for a system whose elections take seconds (default: as the system needs; default time limit: 15s times the factor)',
    wholeNumber(1, 1_000),
  )
  .option(
    '--latency <distribution>',
    'of messages between nodes: exponential:2ms, uniform:5ms or constant:0ms (default: exponential:2ms)',
  )
  .addOption(
    oneOf(
      '--network <kind>',
      'how nodes in Docker reach each other; the overlay can delay, duplicate and reorder packets on any kernel (default: direct)',
      networkKinds,
    ),
  )
  .optionsGroup('How it is judged:')
  .option(
    '-c, --checker <name>',
    'one more checker (ordeal list checkers), or a module that exports one; repeatable',
    collect,
  )
  .option(
    '--consistency <names>',
    'levels of which the history must keep to one, such as sequential or snapshot-isolation (ordeal list consistencies; default: what the system promises)',
  )
  .option(
    '--converge-within <duration>',
    'how long the replicas may take to agree after healing, once all of them answer; never: they need not (default: 10s)',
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
    'what must hold even if no answer is wrong, such as "recovery < 10s" (ordeal list thresholds); repeatable',
    collect,
  )
  .option(
    '--quarantine <file>',
    'a YAML file with known findings, which do not fail the run (docs/guides/quarantine.md)',
  )
  .option('--bail', 'end the run at the first answer that no order explains (lin-kv only, without a quarantine)')
  .optionsGroup('Many short runs, side by side (docs/guides/nightly.md):')
  .addOption(
    forEpisodes('--episodes <count>', 'so many runs of a few seconds, each with one to three faults').argParser(
      wholeNumber(1, 1e6),
    ),
  )
  .addOption(forEpisodes('--for <duration>', 'begin episodes until this time has passed').argParser(durationMs))
  .addOption(
    new Option(
      '--learn',
      'vary and combine the faults of episodes that showed something new; finds rare bugs sooner',
    ).conflicts('dryRun'),
  )
  .option('--shard <i/n>', 'only every n-th episode, from the i-th on; all shards need the same --seed', shardIn)
  .addOption(jobsOption())
  .addOption(
    new Option('--regressions <folder>', 'keep the plan of each new finding there, and first run those that are there')
      .conflicts('watch')
      .argParser(somePath),
  )
  .optionsGroup('What is shown and kept:')
  .addOption(
    new Option('--dry-run', 'show the plan of each case with the times of its faults, and run nothing').conflicts([
      'json',
      'reporter',
    ]),
  )
  .option('--explain', 'show each choice, and where it comes from')
  .option('--out <directory>', 'where the runs are kept', '.ordeal')
  .option('-q, --quiet', 'print only how the run ended')
  .option('--json', 'print the result as JSON, and everything else on standard error')
  .option(
    '--reporter <name[=file]>',
    `the result for others: ${Object.keys(reporters).join(', ')} (ordeal list reporters); repeatable`,
    collect,
  )
  .addHelpText('after', examples)
  .action(async (named: string | undefined, { watch, ...flags }: RunFlags & { readonly watch?: boolean }) => {
    const target = named ?? configurationHere(flags);
    process.exitCode = await (watch ? watchSession : runSession)(target, flags);
  });

function forEpisodes(flags: string, description: string): Option {
  return new Option(flags, description).conflicts(['runs', 'plan', 'watch']);
}

function shardIn(text: string): Shard {
  const [index = 0, count = 0] = /^(\d{1,4})\/(\d{1,4})$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw new InvalidArgumentError('It must be like 2/8: the second of eight shards, which are counted from 1.');
}

function oneOf(flags: string, description: string, words: readonly string[]): Option {
  return new Option(flags, description).choices(words);
}

/** In the order in which they are looked for; `ordeal init` writes the first one. */
const usualNames = ['ordeal.yaml', 'ordeal.yml', 'ordeal.config.js', 'ordeal.config.mjs', 'ordeal.config.ts'];

/** The configuration in the current folder, unless flags choose a system. */
function configurationHere({ bin, bug, plan }: RunFlags): string | undefined {
  if (bin !== undefined || bug !== undefined || plan !== undefined) return undefined;
  return usualNames.find(name => existsSync(name));
}
