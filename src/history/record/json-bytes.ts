/**
 * JSON text that is put together as bytes.
 *
 * Joining strings leaves many small ones, which stay alive until the text is written. With a fast store, collecting them
 * took longer than everything else that the recorder does.
 */

const quote = 0x22;
const backslash = 0x5c;
const zero = 0x30;

/** The digits of a smaller number can be found with 32-bit arithmetic. */
const billion = 1e9;

export class JsonBytes {
  private bytes = Buffer.allocUnsafe(1024);
  private end = 0;

  get length(): number {
    return this.end;
  }

  /** Returns the text and begins a new one. The bytes are valid until something is added. */
  take(): Buffer {
    const text = this.bytes.subarray(0, this.end);
    this.end = 0;
    return text;
  }

  /** Takes back what was added since the text had this length. */
  truncate(length: number): void {
    this.end = length;
  }

  /** Adds any text as it is. */
  text(text: string): this {
    const bytes = this.withRoom(Buffer.byteLength(text));
    this.end += bytes.write(text, this.end);
    return this;
  }

  /** As `text`, and faster for a few characters of ASCII. */
  ascii(text: string): this {
    const bytes = this.withRoom(text.length);
    const { end } = this;
    for (let at = 0; at < text.length; at++) bytes[end + at] = text.charCodeAt(at);
    this.end = end + text.length;
    return this;
  }

  /** Adds what `JSON.stringify` returns. The value must be JSON: see `jsonHindrance`. */
  value(value: unknown): this {
    if (typeof value === 'number' && value >= 0 && Number.isSafeInteger(value)) return this.whole(value);
    if (typeof value === 'string' && isPlain(value)) return this.ascii('"').ascii(value).ascii('"');
    if (value === null) return this.ascii('null');
    if (!Array.isArray(value) || 'toJSON' in value) return this.text(JSON.stringify(value));
    this.ascii('[');
    for (let at = 0; at < value.length; at++) this.ascii(at === 0 ? '' : ',').value(value[at] ?? null);
    return this.ascii(']');
  }

  private whole(value: number): this {
    if (value < billion) return this.digits(value | 0, 1);
    const high = Math.floor(value / billion);
    return this.digits(high, 1).digits((value - high * billion) | 0, 9);
  }

  /** With leading zeros, if there are fewer digits than `atLeast`. */
  private digits(value: number, atLeast: number): this {
    let count = 1;
    for (let power = 10; power <= value; power *= 10) count++;
    count = Math.max(count, atLeast);
    const bytes = this.withRoom(count);
    for (let at = this.end + count - 1, rest = value; at >= this.end; at--, rest = (rest / 10) | 0) {
      bytes[at] = zero + (rest % 10);
    }
    this.end += count;
    return this;
  }

  private withRoom(count: number): Buffer {
    if (this.end + count > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * (this.end + count));
    return this.bytes;
  }
}

/** Whether the text is ASCII and needs no escapes. */
function isPlain(text: string): boolean {
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code < 0x20 || code > 0x7e || code === quote || code === backslash) return false;
  }
  return true;
}
