/**
 * Each offset has one message, each message has one offset, and the offsets of successive sends of a process increase.
 *
 * A message that was sent several times may have as many offsets. A send of unknown outcome counts as one.
 */
import { addTo } from '../../../base/group-by.ts';
import { countOf, enumerate, showValue, times } from '../../../base/text.ts';
import type { Operation } from '../../../history/operation.ts';
import type { Finding, Findings } from '../../findings/findings.ts';
import { atNode, showKey } from '../../findings/words.ts';
import type { AcknowledgedSend, Log, LogObservations } from './observations.ts';

export type OffsetKind = 'inconsistent-offset' | 'duplicate-message' | 'nonmonotonic-send';

export function judgeOffsets(seen: LogObservations, findings: Findings<OffsetKind>): void {
  for (const log of seen.logs.values()) {
    for (const offset of log.offsets) {
      if ((log.known.get(offset)?.size ?? 0) > 1)
        findings.add('inconsistent-offset', () => inconsistent(log, offset, seen));
    }
    for (const [message, places] of placesOf(log)) {
      const sends = log.sends.get(message) ?? [];
      if (places.length <= sends.length) continue;
      findings.add('duplicate-message', () => duplicate(log, places, sends, seen.messages[message]));
    }
    for (const pair of backwardSends(log)) findings.add('nonmonotonic-send', () => backward(log, pair));
  }
}

function inconsistent(log: Log, offset: number, seen: LogObservations): Finding {
  const holders = [...(log.known.get(offset) ?? [])];
  const words = holders.map(([message, operation]) => `${showValue(seen.messages[message])} by ${atNode(operation)}`);
  const shown = holders.slice(0, 2);
  return {
    key: log.key,
    explanation: `In the log ${showKey(log.key)}, offset ${offset} holds different messages: ${enumerate(words)}.`,
    operations: [...new Set(shown.flatMap(([message, operation]) => withSend(log, message, operation)))],
  };
}

/** The operation that shows a message, and its send, without which the message would be a phantom. */
export function withSend(log: Log, message: number, { id }: Operation): readonly number[] {
  const send = log.sends.get(message)?.[0];
  return send === undefined || send.id === id ? [id] : [send.id, id];
}

interface Place {
  readonly offset: number;
  readonly operation: Operation;
}

/** The offsets at which each message is known. */
function placesOf(log: Log): Map<number, Place[]> {
  const places = new Map<number, Place[]>();
  for (const offset of log.offsets) {
    for (const [message, operation] of log.known.get(offset) ?? []) addTo(places, message, { offset, operation });
  }
  return places;
}

function duplicate(log: Log, places: readonly Place[], sends: readonly Operation[], value: unknown): Finding {
  const words = places.map(({ offset, operation }) => `${offset} by ${atNode(operation)}`);
  const shown = places.slice(0, sends.length + 1);
  return {
    key: log.key,
    explanation:
      `In the log ${showKey(log.key)}, ${showValue(value)} is at ${countOf(places.length, 'offset')}: ${enumerate(words)}. ` +
      `It was sent ${times(sends.length)}.`,
    operations: [...new Set([...sends, ...shown.map(place => place.operation)].map(({ id }) => id))],
  };
}

/** Pairs of successive sends of a process of which the second did not get a higher offset. */
function* backwardSends(log: Log): Generator<readonly [AcknowledgedSend, AcknowledgedSend]> {
  const last = new Map<number, AcknowledgedSend>();
  for (const send of log.acknowledged) {
    const before = last.get(send.operation.process);
    if (before !== undefined && send.offset <= before.offset) yield [before, send];
    last.set(send.operation.process, send);
  }
}

function backward(log: Log, [before, after]: readonly [AcknowledgedSend, AcknowledgedSend]): Finding {
  return {
    key: log.key,
    explanation:
      `Process ${after.operation.process} sent to the log ${showKey(log.key)} twice, one after the other, and the offsets do not increase: ` +
      `${before.offset} (#${before.operation.id}), then ${after.offset} (#${after.operation.id}).`,
    operations: [before.operation.id, after.operation.id],
  };
}
