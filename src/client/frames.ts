/**
 * Frames, as ZooKeeper sends them: each after its length, a number of four bytes with the most significant first.
 */
import { ProtocolError } from './socket-connection.ts';

const lengthBytes = 4;
/** Longer than any answer that a client expects. */
const longestFrame = 64 * 1024 * 1024;

/** Joins and splits the received chunks. Frames are returned without their length. */
export class Frames {
  private pieces: Buffer[] = [];
  private received = 0;
  /** How many bytes must have been received before there is something new to see. */
  private awaited = lengthBytes;

  /** Returns the frames that this chunk completes. Throws `ProtocolError`. */
  push(piece: Buffer): readonly Buffer[] {
    this.pieces.push(piece);
    this.received += piece.length;
    if (this.received < this.awaited) return [];
    const frames: Buffer[] = [];
    let rest = Buffer.concat(this.pieces);
    for (;;) {
      this.awaited = lengthBytes + (rest.length < lengthBytes ? 0 : sizeIn(rest));
      if (rest.length < this.awaited) break;
      frames.push(rest.subarray(lengthBytes, this.awaited));
      rest = rest.subarray(this.awaited);
    }
    this.pieces = [rest];
    this.received = rest.length;
    return frames;
  }
}

function sizeIn(bytes: Buffer): number {
  const size = bytes.readInt32BE();
  if (size < 0 || size > longestFrame) throw new ProtocolError(`a frame of ${size} bytes`);
  return size;
}
