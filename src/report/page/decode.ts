/**
 * The reverse of `encode.ts`, which runs in the browser and in tests. A text that is not a payload rejects.
 */
import type { Report, ReportMessages, ReportOperations } from '../data.ts';
import { nanosPerMicro } from '../format.ts';
import type { IndexData } from '../many-runs/data.ts';
import { messageColumns, operationColumns, type PayloadHead, type Way } from './layout.ts';
import { ByteReader } from './varint.ts';

export async function decodeReport(text: string): Promise<Report> {
  const bytes = await inflated(text);
  const size = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true);
  const head = JSON.parse(new TextDecoder().decode(bytes.subarray(4, 4 + size))) as PayloadHead;
  const reader = new ByteReader(bytes, 4 + size);
  const operations = readOperations(reader, head.operations);
  const messages = readMessages(reader, head.messages);
  return { data: head.data, operations, messages };
}

export async function decodeIndex(text: string): Promise<IndexData> {
  return JSON.parse(new TextDecoder().decode(await inflated(text))) as IndexData;
}

async function inflated(text: string): Promise<Uint8Array> {
  const characters = atob(text);
  const bytes = new Uint8Array(characters.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = characters.charCodeAt(at);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

function readOperations(reader: ByteReader, tables: PayloadHead['operations']): ReportOperations {
  const { length } = tables;
  const columns = readColumns(reader, length, operationColumns);
  const outcome = readCodes(reader, length);
  const completion = new Int32Array(length);
  for (let id = 0; id < length; id++) {
    const distance = reader.unsigned();
    completion[id] = distance === 0 ? -1 : (columns.call[id] as number) + distance;
  }
  const [callTime, returnTime] = readTimes(reader, length);
  return { ...tables, ...columns, outcome, completion, callTime, returnTime };
}

function readMessages(reader: ByteReader, tables: PayloadHead['messages']): ReportMessages {
  const { length } = tables;
  const columns = readColumns(reader, length, messageColumns);
  const fate = readCodes(reader, length);
  const [sent, arrived] = readTimes(reader, length);
  return { ...tables, ...columns, fate, sent, arrived };
}

function readColumns<N extends string>(
  reader: ByteReader,
  length: number,
  columns: readonly (readonly [N, Way])[],
): Record<N, Int32Array> {
  const entries = columns.map(([name, way]) => [name, readColumn(reader, length, way)]);
  return Object.fromEntries(entries) as Record<N, Int32Array>;
}

function readColumn(reader: ByteReader, length: number, way: Way): Int32Array {
  const column = new Int32Array(length);
  let before = 0;
  for (let at = 0; at < length; at++) {
    before = way === 'plain' ? reader.unsigned() - 1 : before + reader.signed();
    column[at] = before;
  }
  return column;
}

function readCodes(reader: ByteReader, length: number): Uint8Array {
  const codes = new Uint8Array(length);
  for (let at = 0; at < length; at++) codes[at] = reader.unsigned();
  return codes;
}

function readTimes(reader: ByteReader, length: number): [begins: Float64Array, ends: Float64Array] {
  const begins = new Float64Array(length);
  let micros = 0;
  for (let at = 0; at < length; at++) {
    micros += reader.signed();
    begins[at] = micros * nanosPerMicro;
  }
  const ends = new Float64Array(length);
  for (let at = 0; at < length; at++) {
    const distance = reader.unsigned();
    ends[at] = distance === 0 ? Infinity : (begins[at] as number) + (distance - 1) * nanosPerMicro;
  }
  return [begins, ends];
}
