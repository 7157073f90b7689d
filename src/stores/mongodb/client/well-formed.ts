/**
 * The driver trusts the lengths and counts in a response, and some wrong ones make it loop until memory runs out.
 */
import type { BSON } from 'mongodb';

const [opReply, opMsg] = [1, 2013];
const [opcodeAt, sectionKindAt, documentCountAt] = [12, 20, 32];

/** Whether the message holds exactly one valid document, as the response to any command does. */
export function isWellFormed(message: Uint8Array, { deserialize }: typeof BSON): boolean {
  const bytes = Buffer.from(message.buffer, message.byteOffset, message.length);
  try {
    const opcode = bytes.readInt32LE(opcodeAt);
    if (opcode === opMsg && bytes[sectionKindAt] === 0) deserialize(bytes.subarray(sectionKindAt + 1));
    else if (opcode === opReply && bytes.readInt32LE(documentCountAt) === 1)
      deserialize(bytes.subarray(documentCountAt + 4));
    else return false;
    return true;
  } catch {
    return false;
  }
}
