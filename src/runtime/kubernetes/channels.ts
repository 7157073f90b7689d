/**
 * The WebSocket of `exec` and `portforward`, as a stream of messages. The first byte of each message is its channel.
 * Node 20 has no WebSocket client.
 */
import { randomBytes } from 'node:crypto';
import type { Duplex } from 'node:stream';

const opcodes = { continuation: 0, binary: 2, close: 8, ping: 9, pong: 10 } as const;
const longestPayload = 65_535;

export class Channels implements Disposable {
  private readonly socket: Duplex;

  constructor(socket: Duplex) {
    this.socket = socket.on('error', () => undefined);
  }

  send(channel: number, data: Buffer): void {
    for (let at = 0; at < data.length; at += longestPayload - 1)
      this.frame(opcodes.binary, Buffer.concat([Buffer.of(channel), data.subarray(at, at + longestPayload - 1)]));
  }

  /** Resolves when the connection has ended, however that happened. */
  async receive(listener: (channel: number, data: Buffer) => void): Promise<void> {
    let pending: Buffer = Buffer.alloc(0);
    let channel: number | undefined;
    try {
      for await (const chunk of this.socket) {
        pending = Buffer.concat([pending, chunk as Buffer]);
        for (let frame = frameIn(pending); frame; frame = frameIn(pending)) {
          const { opcode, payload, end } = frame;
          pending = pending.subarray(end);
          if (opcode === opcodes.close) return;
          if (opcode === opcodes.ping) this.frame(opcodes.pong, payload);
          if (opcode > opcodes.binary) continue;
          if (opcode !== opcodes.continuation) channel = undefined;
          const data = payload.subarray(channel === undefined ? 1 : 0);
          channel ??= payload[0];
          if (channel !== undefined && data.length > 0) listener(channel, data);
        }
      }
    } catch {
      // Callers treat a broken connection like a closed one.
    }
  }

  private frame(opcode: number, payload: Buffer): void {
    const { length } = payload;
    const mask = randomBytes(4);
    const size = length < 126 ? [0x80 | length] : [0x80 | 126, length >> 8, length & 0xff];
    const masked = payload.map((byte, at) => byte ^ (mask[at % 4] ?? 0));
    this.socket.write(Buffer.concat([Buffer.of(0x80 | opcode, ...size), mask, masked]));
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }
}

/** Null until the first frame is complete. A server does not mask its frames. */
function frameIn(bytes: Buffer): { readonly opcode: number; readonly payload: Buffer; readonly end: number } | null {
  const short = (bytes[1] ?? 0) & 0x7f;
  const begin = short < 126 ? 2 : short === 126 ? 4 : 10;
  if (bytes.length < begin) return null;
  const end = begin + (short < 126 ? short : short === 126 ? bytes.readUInt16BE(2) : bytes.readUIntBE(4, 6));
  return bytes.length < end ? null : { opcode: bytes.readUInt8(0) & 0x0f, payload: bytes.subarray(begin, end), end };
}
