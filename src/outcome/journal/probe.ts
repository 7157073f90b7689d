/**
 * What the probe of a guessed workload shows. Only a store that does not execute the operations is excused from a workload.
 */
import { exitCode } from '../../base/errors.ts';
import type { Execution } from './execution.ts';

/** `doubted`: the store executes the operations and responds wrongly. That is a bug, unless it means something else by them. */
export type Support = 'supported' | 'unsupported' | 'doubted';

export function supportOf({ result, end, failsSelfTest, violations, writes, unanswered }: Execution): Support {
  if (failsSelfTest) return 'doubted';
  if (end === 'not-started') return result.exit === exitCode.usage ? 'unsupported' : 'supported';
  if (writes > 0 && violations.some(each => each.isWrongResponse && each.status === 'violated')) return 'doubted';
  // Many programs exit or fall silent on a request that they do not know.
  if (unanswered.length > 0) return 'unsupported';
  return result.verdict === 'fail' || result.verdict === 'unknown' ? 'doubted' : 'supported';
}

export function guessInWords(workload: string): string {
  return `${workload} was only guessed to apply: claim it with --workload ${workload}, or leave it out with --exclude-workload ${workload}; in a configuration, list system.workloads`;
}
