/**
 * The raw requests and responses of a run, by operation. Any operation may turn out to belong to a finding, so all are kept: copied
 * into a block, which is compressed when it is full. They are not redacted yet, so they stay in memory.
 *
 * Over its budget, the log drops blocks from the middle. The first ones have the writes of the data that a run reads until its end.
 */
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

/** Where a client reports what it sends and receives for one operation. */
export interface Tap {
  /** Call the result with the response, if one arrives. */
  sent(request: string | Uint8Array): (head: string, body?: string | Uint8Array) => void;
  /** In the order of the requests. */
  read(): readonly RawExchange[];
  /** For an operation that is copied from the history of another run. */
  borrow(original: Tap): void;
}

export interface RawExchange {
  readonly request: RawMessage;
  response?: RawMessage;
}

export interface RawMessage {
  /** At most `keptBytes`. */
  readonly start: Uint8Array;
  readonly size: number;
}

interface Block {
  readonly bytes: Buffer;
  /** The range of the operations that have messages in it. */
  readonly first: number;
  readonly last: number;
}

export const keptBytes = 3072;
export const mostExchangeBytes = 64 * 1024 * 1024;
const blockBytes = 256 * 1024;
/** Before each message: its operation, its number (odd for a response), its size, and how much of it follows. */
const field = { operation: 0, number: 4, size: 8, kept: 12, end: 16 };
const fastest = { params: { [constants.BROTLI_PARAM_QUALITY]: 0, [constants.BROTLI_PARAM_LGWIN]: 18 } };

export class ExchangeLog {
  private readonly mostBytes: number;
  private blocks: Block[] = [];
  private packedBytes = 0;
  private open = Buffer.alloc(0);
  private end = 0;
  private first = Infinity;
  private last = -1;
  private messages = 0;
  private readonly borrowed = new Map<number, Tap>();

  constructor(mostBytes = mostExchangeBytes) {
    this.mostBytes = mostBytes;
  }

  /** The memory that it holds; 0 if no client has reported anything. */
  get bytes(): number {
    return this.packedBytes + this.open.length;
  }

  tapOf(operation: number): Tap {
    return {
      sent: request => {
        const number = (this.messages += 2);
        this.add({ operation, number }, request);
        return (head, body) => this.add({ operation, number: number + 1 }, head, body);
      },
      read: () => this.borrowed.get(operation)?.read() ?? this.read(operation),
      borrow: original => void this.borrowed.set(operation, original),
    };
  }

  clear(): void {
    [this.blocks, this.packedBytes, this.open, this.end] = [[], 0, Buffer.alloc(0), 0];
  }

  private add(
    { operation, number }: { readonly operation: number; readonly number: number },
    head: string | Uint8Array,
    body: string | Uint8Array = '',
  ): void {
    if (this.end + field.end + keptBytes > this.open.length) this.beginBlock();
    const { open, end: at } = this;
    this.end += field.end;
    const limit = this.end + keptBytes;
    const size = this.append(head, limit) + this.append(body, limit);
    open.writeUInt32LE(operation, at + field.operation);
    open.writeUInt32LE(number >>> 0, at + field.number);
    open.writeUInt32LE(size, at + field.size);
    open.writeUInt32LE(this.end - at - field.end, at + field.kept);
    this.first = Math.min(this.first, operation);
    this.last = Math.max(this.last, operation);
  }

  /** Returns the size of the whole part. */
  private append(part: string | Uint8Array, limit: number): number {
    if (part.length === 0) return 0;
    const room = limit - this.end;
    if (typeof part !== 'string') this.open.set(part.length > room ? part.subarray(0, room) : part, this.end);
    const written = typeof part === 'string' ? this.open.write(part, this.end, room) : Math.min(part.length, room);
    this.end += written;
    // Only whole characters are written, and one has up to four bytes.
    return room - written < 4 ? Buffer.byteLength(part) : written;
  }

  private beginBlock(): void {
    if (this.end === 0) {
      this.open = Buffer.allocUnsafe(blockBytes);
      return;
    }
    const bytes = brotliCompressSync(this.open.subarray(0, this.end), fastest);
    this.blocks.push({ bytes, first: this.first, last: this.last });
    this.packedBytes += bytes.buffer.byteLength;
    [this.end, this.first, this.last] = [0, Infinity, -1];
    while (this.bytes > this.mostBytes && this.blocks.length > 0) {
      const [dropped] = this.blocks.splice(Math.floor(this.blocks.length / 4), 1);
      this.packedBytes -= dropped?.bytes.buffer.byteLength ?? 0;
    }
  }

  private read(operation: number): readonly RawExchange[] {
    const exchanges = new Map<number, RawExchange>();
    const packed = this.blocks.filter(({ first, last }) => first <= operation && operation <= last);
    for (const bytes of [...packed.map(block => brotliDecompressSync(block.bytes)), this.open.subarray(0, this.end)]) {
      for (let at = 0, next = 0; at < bytes.length; at = next) {
        next = at + field.end + bytes.readUInt32LE(at + field.kept);
        if (bytes.readUInt32LE(at + field.operation) !== operation) continue;
        const number = bytes.readUInt32LE(at + field.number);
        const start = Buffer.from(bytes.subarray(at + field.end, next));
        const message = { start, size: bytes.readUInt32LE(at + field.size) };
        const answered = exchanges.get(number - 1);
        if (number % 2 === 0) exchanges.set(number, { request: message });
        else if (answered) answered.response = message;
      }
    }
    return [...exchanges.values()];
  }
}
