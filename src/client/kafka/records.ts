/**
 * Batches of messages, as they are sent, stored and fetched (format 2, since Kafka 0.11).
 *
 * Brokers return whole batches, so the first may begin before the offset that was asked for. The last may be cut off, and is then
 * left out. A broker with a `compression.type` compresses batches that were sent uncompressed.
 */
import { ProtocolError } from '../socket-connection.ts';
import { int16, int32, int64, int8, Reader, varint } from '../wire.ts';
import { decompress } from './compression.ts';

export interface StoredMessage {
  readonly offset: number;
  readonly value: string;
}

const format = 2;
const none = -1;

/** A batch with this message alone. */
export function batchOf(value: string): Buffer {
  const content = Buffer.from(value);
  // Attributes, time, offset within the batch, key, value, headers.
  const fields = [int8(0), varint(0), varint(0), varint(none), varint(content.length), content, varint(0)];
  const message = Buffer.concat(fields);
  const checked = Buffer.concat([
    int16(0),
    int32(0),
    // The first and the last time.
    int64(none),
    int64(none),
    // Producer, its epoch, its sequence number.
    int64(none),
    int16(none),
    int32(none),
    int32(1),
    varint(message.length),
    message,
  ]);
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32BE(crc32c(checked));
  const rest = Buffer.concat([int32(none), int8(format), checksum, checked]);
  return Buffer.concat([int64(0), int32(rest.length), rest]);
}

const headBytes = 12;
const compression = 0b111;
const control = 0b10_0000;

export interface Batches {
  readonly messages: readonly StoredMessage[];
  /** The offset after the last complete batch, or 0. Transaction markers and compacted records use offsets without being messages. */
  readonly nextOffset: number;
}

export function decodeBatches(data: Buffer): Batches {
  const reader = new Reader(data);
  const batches: Batches[] = [];
  while (reader.left > headBytes) {
    const first = reader.int64();
    const length = reader.int32();
    if (length > reader.left) break;
    batches.push(decodeBatch(first, new Reader(reader.take(length))));
  }
  return { messages: batches.flatMap(({ messages }) => messages), nextOffset: batches.at(-1)?.nextOffset ?? 0 };
}

function decodeBatch(first: number, batch: Reader): Batches {
  batch.int32();
  const found = batch.int8();
  if (found !== format) throw new ProtocolError(`messages in format ${found}, not ${format}`);
  batch.int32();
  const attributes = batch.int16();
  const nextOffset = first + batch.int32() + 1;
  // Two times, and three numbers of the producer.
  batch.take(8 + 8 + 8 + 2 + 4);
  const count = batch.int32();
  if (count === 0 || (attributes & control) !== 0) return { messages: [], nextOffset };
  const records = new Reader(decompress(attributes & compression, batch.take(batch.left)));
  const messages = Array.from({ length: count }, () => {
    const message = new Reader(records.take(records.varint()));
    message.int8();
    message.varint();
    const offset = first + message.varint();
    message.take(message.varint());
    return { offset, value: message.take(message.varint()).toString() };
  });
  return { messages, nextOffset };
}

const castagnoli = 0x82_f6_3b_78;
const remainders = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte;
  for (let bit = 0; bit < 8; bit++) rest = rest & 1 ? (rest >>> 1) ^ castagnoli : rest >>> 1;
  return rest;
});

/** Not the checksum of `node:zlib`, which divides by another polynomial. */
function crc32c(data: Buffer): number {
  let rest = 0xff_ff_ff_ff;
  for (const byte of data) rest = (rest >>> 8) ^ (remainders[(rest ^ byte) & 0xff] as number);
  return (rest ^ 0xff_ff_ff_ff) >>> 0;
}
