/**
 * Every answer is the value that was sent: the smallest check that requests and answers are not mixed up.
 */
import { canonicalJson } from '../../base/canonical-json.ts';
import { countOf, showValue } from '../../base/text.ts';
import type { Checker, CheckResult } from '../../checker/checker.ts';
import { wrongAnswer } from '../../checker/flaws/answers.ts';
import { createFlaws } from '../../checker/flaws/flaws.ts';
import type { History } from '../../history/history.ts';
import { requireShape } from '../shared/shape.ts';

const kinds = { 'wrong-echo': { noun: 'wrong answer', violation: 'wrong-answer' } } as const;

export const echo: Checker = {
  name: 'echo',
  summary: 'every answer is the value that was sent',
  anomalies: Object.keys(kinds),
  check,
};

function check(history: History): CheckResult {
  requireShape(history, { checker: 'echo', functions: ['echo'] });
  const flaws = createFlaws('echo', kinds);
  let answers = 0;
  for (const operation of history.operations) {
    if (operation.f !== 'echo' || operation.outcome !== 'ok') continue;
    answers++;
    const { input, output } = operation;
    if (canonicalJson(input ?? null) === canonicalJson(output ?? null)) continue;
    flaws.add('wrong-echo', () =>
      wrongAnswer(operation, `was asked to echo ${showValue(input)} and answered ${showValue(output)}`),
    );
  }
  return flaws.result({
    stats: { answers },
    summary: `${countOf(answers, 'answer')}, each the value that was sent`,
    missing: answers === 0 ? 'no echo was answered' : null,
  });
}
