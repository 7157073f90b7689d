/**
 * No id is generated twice.
 *
 * Ids are compared as JSON, so `1` and `"1"` are two ids. An id whose answer was lost is unknown, so its duplicates are not
 * found.
 */
import { countOf, showValue } from '../../base/text.ts';
import type { Checker, CheckResult } from '../../checker/checker.ts';
import { wrongAnswer } from '../../checker/flaws/answers.ts';
import { createFlaws } from '../../checker/flaws/flaws.ts';
import { atNode } from '../../checker/flaws/words.ts';
import type { History } from '../../history/history.ts';
import { Interner } from '../../history/json/intern.ts';
import type { Operation } from '../../history/operation.ts';
import { requireShape } from '../shared/shape.ts';

const kinds = {
  'duplicate-id': { noun: 'duplicate id', violation: 'duplicate' },
  'malformed-answer': { noun: 'malformed answer', violation: 'malformed-answer' },
} as const;

export const uniqueIds: Checker = {
  name: 'unique-ids',
  summary: 'no id is generated twice',
  anomalies: Object.keys(kinds),
  check,
};

function check(history: History): CheckResult {
  requireShape(history, { checker: 'unique-ids', functions: ['generate'], looks: ['generate'] });
  const flaws = createFlaws('unique-ids', kinds);
  const table = new Interner<unknown>();
  const first: Operation[] = [];
  let generated = 0;
  for (const operation of history.operations) {
    if (operation.f !== 'generate' || operation.outcome !== 'ok') continue;
    if (operation.output === undefined || operation.output === null) {
      flaws.add('malformed-answer', () => wrongAnswer(operation, 'answered generate without an id'));
      continue;
    }
    generated++;
    const id = table.id(operation.output, true);
    const before = first[id];
    if (before === undefined) first[id] = operation;
    else flaws.add('duplicate-id', () => duplicate(before, operation));
  }
  return flaws.result({
    stats: { ids: generated },
    summary: `${countOf(generated, 'id')}, all different`,
    missing: generated === 0 ? 'no id was generated' : null,
  });
}

function duplicate(before: Operation, operation: Operation) {
  const twice = before.node === operation.node && before.node !== null ? ', the second time by the same node' : '';
  return {
    explanation: `The id ${showValue(operation.output)} was generated twice: by ${atNode(before)} and by ${atNode(operation)}${twice}.`,
    operations: [before.id, operation.id],
  };
}
