/**
 * Messages that come out of a queue although nobody had put them in, which no kind of delivery allows.
 */
import { showValue } from '../../../base/text.ts';
import type { Findings } from '../../findings/findings.ts';
import { atNode, showRequest } from '../../findings/words.ts';
import type { Message } from './observations.ts';

export const phantomKind = { 'phantom-message': { noun: 'phantom message', violation: 'phantom' } } as const;

/** Reports each message once, with the first answer that it had no right to be in. */
export function findPhantom(
  { value, attempts, failed, deliveries }: Message,
  findings: Findings<keyof typeof phantomKind>,
): void {
  const [first] = attempts;
  const early = deliveries.find(delivery => first === undefined || first.call > delivery.return);
  if (early === undefined) return;
  const start = `${atNode(early)} answered a ${early.f} with ${showValue(value)}`;
  findings.add('phantom-message', () => {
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
  });
}
