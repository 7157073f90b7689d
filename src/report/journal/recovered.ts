/**
 * The entry of a run whose invocation was killed before it could append one. Its violations count, but it is no positive evidence.
 */
import { decideRun } from '../../outcome/run.ts';
import type { RunDirectory } from '../../run/run-directory.ts';
import { planSize } from '../audit/words.ts';
import { resultOf } from '../call/call.ts';
import { readOutcome } from '../stored-outcome.ts';
import { evidenceOf } from './evidence.ts';
import type { EntryOf } from './schema.ts';

export function recoveredEntry({ name, ...start }: EntryOf<'start'>, directory: RunDirectory): EntryOf<'run'> {
  const { plan, stored, policy, decision: found } = readOutcome(directory);
  const decision = found ?? decideRun({ problems: [], end: 'interrupted' });
  const evidence = evidenceOf(decision, { record: stored?.record, claims: policy?.claims });
  const { workload = '', nemesis = [], seed = '', nodes = [] } = plan ?? {};
  const findings = decision.blocking.map(({ signature, title, messages }) => ({
    ...{ signature, title, cases: 1 },
    sentences: [...messages],
  }));
  return {
    ...{ ...start, type: 'run', ...evidence, nodes: nodes.length, size: plan ? planSize(plan) : '' },
    ...{ operations: stored?.history.operations ?? 0, planned: [], held: [], unanswered: [], writes: 0 },
    ...stored?.answered,
    result: {
      ...{ name, system: stored?.record?.scope?.system ?? name, workload, nemesis, seed },
      ...{ ...resultOf(decision), expected: null, seconds: 0, findings },
    },
  };
}
