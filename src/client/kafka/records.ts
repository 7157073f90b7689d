/**
 * Batches of messages, as they are sent, stored and fetched (format 2, since Kafka 0.11).
 *
 * Brokers return whole batches, so the first may begin before the offset that was asked for. The last may be cut off, and is then
 * left out. A broker with a `compression.type` compresses batches that were sent uncompressed.
 */
import { ProtocolError } from '../socket-connection.ts';
import { library } from './library.ts';

export interface StoredMessage {
  readonly offset: number;
  readonly value: string;
}

const format = 2;

/** A batch with this message alone. It has no timestamp, so that a broker with a skewed clock accepts it. */
export function batchOf(value: string): Buffer {
  // The driver turns a missing key into an empty one, and a compacted topic would then keep only the last message.
  const message = { topic: '', key: Buffer.from(value), value: Buffer.from(value), timestamp: -1n };
  return library().createRecordsBatch([message], { producerEpoch: -1, partitionLeaderEpoch: -1 }).buffer;
}

const control = 0b10_0000;

export interface Batches {
  readonly messages: readonly StoredMessage[];
  /** The offset after the last complete batch, or 0. Transaction markers and compacted records use offsets without being messages. */
  readonly nextOffset: number;
}

export function decodeBatches(data: Buffer): Batches {
  const { readRecordsBatches, Reader } = library();
  const messages: StoredMessage[] = [];
  let nextOffset = 0;
  for (const { magic, attributes, firstOffset, lastOffsetDelta, records } of readRecordsBatches(Reader.from(data))) {
    if (magic !== format) throw new ProtocolError(`messages in format ${magic}, not ${format}`);
    const first = Number(firstOffset);
    nextOffset = first + lastOffsetDelta + 1;
    if ((attributes & control) !== 0) continue;
    for (const { offsetDelta, value } of records) messages.push({ offset: first + offsetDelta, value: String(value) });
  }
  return { messages, nextOffset };
}
