/**
 * Answers that the description of an HTTP client does not list. Each makes a change `info`, which is right where nobody knows
 * what the answer means: after a timeout, or an error of the server. Any other is a gap in the description, and a run finds less.
 */
import { enumerate, showCount } from '../base/text.ts';
import { errorForValue, speaksOfTimeout, unlisted } from '../client/http-answer.ts';
import { workloads } from '../workloads/catalogue.ts';
import { reportsAnError } from '../history/malformed-answer.ts';
import type { Judgement } from '../judge/judging.ts';

/** A sentence for each gap: the answer, and the line that would say what it means. */
export function unlistedAnswers(
  { coverage, diagnosis }: Pick<Judgement, 'coverage' | 'diagnosis'>,
  workload: string,
): readonly string[] {
  // Its operations may be done by requests of other names.
  const isIndirect = workloads.some(({ name, through }) => name === workload && through !== undefined);
  return diagnosis.errors.flatMap(({ text, count, functions }) => {
    const prefix = [unlisted, reportsAnError, errorForValue].find(each => text.startsWith(each));
    if (prefix === undefined) return [];
    const answer = text.slice(prefix.length);
    const asked = functions.reduce((sum, name) => sum + (coverage.functions[name]?.asked ?? 0), 0);
    const some = `${showCount(count)} of ${showCount(asked)} ${enumerate(functions)} operations had an answer that`;
    if (prefix !== unlisted) {
      return `${some} is ok by its status but speaks of an error or a timeout, which can hide bugs: ${answer}. Declare with json or body which answers are ok`;
    }
    const [status = ''] = /\d+/.exec(answer) ?? [];
    if (Number(status) >= 500 || status === '408' || speaksOfTimeout(answer)) return [];
    const rule = status.startsWith('2') ? "{body: 'a part of it'}" : status;
    const mayBeCas = isIndirect || functions.includes('cas');
    const otherwise = mayBeCas ? `; or refused: ${rule}, if it also proves that a cas found another value` : '';
    return [
      `${some} the client does not list, which can hide bugs: ${answer}. Only if it proves that nothing was changed or ever will be, add to each request that can get it: fail: ${rule}${otherwise}`,
    ];
  });
}
