/**
 * Messages that come out of a queue although nobody had put them in, which no kind of delivery allows.
 */
import { showValue } from '../../../base/text.ts';
import type { Operation } from '../../../history/operation.ts';
import type { Finding, Findings } from '../../findings/findings.ts';
import { atNode, showRequest } from '../../findings/words.ts';
import type { Message } from './observations.ts';

export const phantomKind = { 'phantom-message': { noun: 'phantom message', violation: 'phantom' } } as const;

/** Reports each message once, with the first answer that it had no right to be in. */
export function findPhantom(message: Message, findings: Findings<keyof typeof phantomKind>): void {
  const [first] = message.attempts;
  const early = message.deliveries.find(delivery => first === undefined || first.call > delivery.return);
  if (early !== undefined) findings.add('phantom-message', phantom(message, early));
}

function phantom({ value, attempts: [first], failed }: Message, early: Operation): Finding {
  const start = `${atNode(early)} answered a ${early.f} with ${showValue(value)}`;
  if (failed !== null && failed.call < early.return) {
    const reason = failed.error === null ? '' : ` (${failed.error})`;
    return {
      explanation: `${start}, but ${showRequest(failed)} (#${failed.id}) failed${reason}: it certainly did not take effect.`,
      operations: [early.id, failed.id],
      variant: 'failed',
      violation: 'dirty-read',
    };
  }
  return first === undefined
    ? { explanation: `${start}, which was never enqueued.`, operations: [early.id] }
    : {
        explanation: `${start}, but it was not enqueued before ${showRequest(first)} (#${first.id}), which began later.`,
        operations: [early.id, first.id],
        variant: 'early',
      };
}
