/**
 * `ordeal check`: judge a recorded history, ours or another tool's. No cluster is needed.
 */
import { Command } from 'commander';
import { formats } from '../../history/read/format.ts';
import { collect } from '../flag-values.ts';
import { formatOption, independentOption } from '../reading.ts';
import type { CheckFlags } from './check-session.ts';

const examples = `
Examples:
  $ ordeal check .ordeal/latest/history.jsonl
  $ ordeal check other-tool.jsonl --model cas-register
  $ ordeal check store/etcd/latest/history.edn --model cas-register
  $ ordeal check history.edn --model register --initial 0
  $ zcat history.jsonl.gz | ordeal check - --model register
  $ ordeal check store/etcd/latest/history.edn --model cas-register --report page.html

Formats (guessed, unless --format names one):
${formats.map(({ name, summary }) => `  ${name.padEnd(10)}  ${summary}`).join('\n')}

A history in JSON is one object a line: {"process":3,"type":"invoke","f":"write","key":"x","value":5}, and later the same
process with type ok, fail or info. The order of the lines is the order of the history.
`;

export const subcommand = new Command('check')
  .description(
    'Reads histories and judges them. Without --model, the workload named in the file says which checkers apply.',
  )
  .argument('<history...>', 'history files, ours or of another tool, also gzipped; - reads stdin')
  .option('-m, --model <name>', 'what the data is: a register, a queue, transactions on lists (ordeal list models)')
  .option(
    '--consistency <names>',
    'levels of which the history must keep to one, such as sequential or snapshot-isolation (ordeal list consistencies; default: the strongest)',
  )
  .option(
    '--initial <json>',
    'what the model holds before the first operation (each key, if there are several): 0, or [1,2] for a set',
  )
  .option('-c, --checker <name>', 'run this checker; may be repeated (ordeal list checkers)', collect, [])
  .option('--budget <duration>', 'time for each search; exhausted means unknown, never pass', '60s')
  .option('--json', 'print the verdict with its findings as JSON, a line for each history')
  .option('--report <file>', 'write the page of this history: timeline, counterexample, operations')
  .option('--bail', 'give the verdict as soon as one key is not linearizable, without looking at the others')
  .addOption(formatOption())
  .addOption(independentOption())
  .addHelpText('after', examples)
  .action(async (files: readonly string[], flags: CheckFlags) => {
    const { checkSession } = await import('./check-session.ts');
    process.exitCode = (await checkSession(files, flags)).exit;
  });
