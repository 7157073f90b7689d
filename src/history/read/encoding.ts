/** Converts text that PowerShell or a spreadsheet saved to UTF-8 with line feeds. */
import { OrdealError } from '../../base/errors.ts';

/** Whether a file that begins with these bytes needs `asUtf8`. */
export function needsConversion(head: Buffer): boolean {
  return utf16Of(head) !== null || hasBareReturns(head);
}

/** Throws `MALFORMED_HISTORY`. */
export function asUtf8(file: string, bytes: Buffer): Buffer {
  const encoding = utf16Of(bytes);
  try {
    const text = encoding ? Buffer.from(new TextDecoder(encoding, { fatal: true }).decode(bytes)) : bytes;
    return hasBareReturns(text) ? Buffer.from(text.map(byte => (byte === 13 ? 10 : byte))) : text;
  } catch (cause) {
    throw new OrdealError('the file begins as UTF-16, but cannot be decoded', {
      code: 'MALFORMED_HISTORY',
      hint: 'save it as UTF-8',
      place: { file },
      cause,
    });
  }
}

/** Without a byte order mark, the zero halves of the first two characters tell. */
function utf16Of([a, b, c, d]: Buffer): string | null {
  if ((a === 0xff && b === 0xfe) || (a && b === 0 && c && d === 0)) return 'utf-16le';
  return (a === 0xfe && b === 0xff) || (a === 0 && b && c === 0 && d) ? 'utf-16be' : null;
}

function hasBareReturns(bytes: Buffer): boolean {
  return !bytes.includes(10) && bytes.subarray(0, -1).includes(13);
}
