/**
 * A checker of the user may return anything, and what is no result would count as a pass.
 */
import { z } from 'zod';
import { anomaliesIn } from '../checker/anomalies.ts';
import type { CheckResult } from '../checker/checker.ts';
import { violations } from '../checker/violations.ts';
import type { History } from '../history/history.ts';

// Each message says what the member must be.
const text = z.string('a text');
const known = violations.map(({ name }) => name);
const anomaly = z.object(
  {
    kind: text,
    key: z.custom(key => key !== undefined, 'a key or null'),
    signature: text,
    explanation: text,
    operations: z.array(z.int('the id of an operation').min(0), 'a list of ids'),
    title: text.optional(),
    subject: text.optional(),
    violation: z.enum(known, 'one that ordeal knows, or be omitted').optional(),
  },
  'an object',
);
const anomalies = z.array(anomaly, 'a list of at least one anomaly').min(1);
const levels = z.array(z.object({ anomaly: anomaly.nullish() }, 'an object'), 'a list').nullish();
const schema = z.discriminatedUnion('validity', [
  z.object({ validity: z.literal('valid'), levels }),
  z.object({ validity: z.literal('invalid'), levels, anomalies }),
  z.object({ validity: z.literal('unknown'), levels, detail: text }),
]);

/** Throws a `TypeError` that names the first member that is wrong. */
export function wellFormed(result: CheckResult, history: History): CheckResult {
  if (result instanceof Promise) {
    result.catch(() => undefined);
    throw new TypeError('check() must not be async');
  }
  const issue = schema.safeParse(result, { jitless: true }).error?.issues[0];
  if (issue?.code === 'invalid_union' || issue?.path.length === 0)
    throw new TypeError('check() must return a result whose validity is valid, invalid or unknown');
  if (issue) throw new TypeError(`in the result of check(), ${z.core.toDotPath(issue.path)} must be ${issue.message}`);
  const cited = anomaliesIn(result).flatMap(({ operations }) => operations);
  const stranger = cited.find(id => id >= history.operations.length);
  if (stranger !== undefined)
    throw new TypeError(`an anomaly cites operation #${stranger}, which is not in the history`);
  return result;
}
