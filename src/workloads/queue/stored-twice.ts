/**
 * Tells a retried message that was stored twice from one that was only delivered twice, which a broker may do.
 *
 * Different responses to its attempts prove it. Without them there is only a comparison with the messages that were sent once. That is
 * no proof, because one fault can cause both retries and redeliveries.
 */
import { showValue, times } from '../../base/text.ts';
import type { Anomalies } from '../../checker/anomalies/anomalies.ts';
import type { Message } from './observations.ts';

const fewestRetried = 4;
/** By this much, the share of the messages that come again must be higher among the retried ones. */
const suspiciousGap = 0.8;

/** Reports what is proven, and returns what is only suspected. */
export function findStoredTwice(messages: readonly Message[], anomalies: Anomalies<'stored-twice'>): string | null {
  for (const { value, attempts, deliveries } of messages.filter(isDeliveredAgain)) {
    if (!attempts.some(({ errorCode }) => errorCode === 'repeat-differs')) continue;
    anomalies.add('stored-twice', () => ({
      explanation: `enqueue ${showValue(value)} got two different responses for one request id, and the message was delivered ${times(deliveries.length)}.`,
      operations: [...attempts, ...deliveries].map(({ id }) => id),
    }));
  }
  const retried = messages.filter(isRetried);
  const others = messages.filter(message => !isRetried(message) && message.deliveries.length > 0);
  const again = (some: readonly Message[]): number => some.filter(isDeliveredAgain).length;
  const gap = again(retried) / retried.length - again(others) / others.length;
  return retried.length >= fewestRetried && gap >= suspiciousGap
    ? `${again(retried)} of ${retried.length} retried messages were delivered again, but ${again(others)} of ${others.length} others, so the store seems to ignore request ids; to be sure, let enqueue return the id that the store gave the message`
    : null;
}

export function isDeliveredAgain({ attempts, deliveries }: Message): boolean {
  return deliveries.length > Math.max(1, attempts.length);
}

function isRetried({ attempts }: Message): boolean {
  return attempts.some(({ errorCode }) => errorCode === 'retried');
}
