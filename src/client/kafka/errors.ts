/**
 * What brokers answer to a request that they do not fulfil, and which of it is definite: nothing was stored and never will be.
 *
 * How it can mislead: "not the leader" (6) sounds definite and is not. A broker that stops leading says so of messages, too, that
 * it has stored already and that wait for its followers, which may have them. A coordinator translates such errors of its own topic
 * into 15 and 16.
 *
 * Sources: the list of error codes in Kafka's documentation; for what is definite, `ReplicaManager` and `DelayedProduce` of 3.9.
 */
import { DefiniteError, type KnownError } from '../client.ts';

export const topicExists = 36;

const kafkaErrors: readonly KnownError<number>[] = [
  { code: 1, meaning: 'the log has no such offset', definite: true },
  { code: 2, meaning: 'the message is damaged', definite: true },
  { code: 3, meaning: 'the broker knows no such topic or partition', definite: true },
  { code: 5, meaning: 'the partition has no leader', definite: true },
  { code: 6, meaning: 'the broker does not lead the partition', definite: false },
  { code: 7, meaning: 'the followers did not confirm in time', definite: false },
  { code: 10, meaning: 'the message is too large', definite: true },
  { code: 14, meaning: 'the coordinator is still loading the offsets', definite: true },
  { code: 15, meaning: 'the coordinator is not available', definite: false },
  { code: 16, meaning: 'the broker is not the coordinator', definite: false },
  { code: 19, meaning: 'fewer replicas are in sync than min.insync.replicas', definite: true },
  { code: 20, meaning: 'the message was stored, but by fewer replicas than min.insync.replicas', definite: false },
  { code: topicExists, meaning: 'the topic exists', definite: true },
  { code: 38, meaning: 'there are fewer brokers than replicas', definite: true },
  { code: 56, meaning: 'the broker could not write to its disk', definite: false },
];

/** Throws what an answer reports: a `DefiniteError` only if the table promises it. */
export function expectNone(code: number): void {
  if (code === 0) return;
  const known = kafkaErrors.find(error => error.code === code);
  const message = known ? `${known.meaning} (${code})` : `Kafka's error ${code}`;
  throw known?.definite ? new DefiniteError(message) : new Error(message);
}
