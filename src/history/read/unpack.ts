/**
 * Unpacks a compressed file in memory. One whose end is missing is damaged: no run writes such a file, not even one that is killed.
 *
 * How it can mislead: a small file may unpack to more than any memory holds, so there is a limit. It is that of a text in the
 * engine, so that no part of the result is too long to be shown in an error.
 */
import { constants as bufferLimits } from 'node:buffer';
import { type Gunzip, gunzipSync } from 'node:zlib';
import { OrdealError } from '../../base/errors.ts';

/** What `gunzipSync` returns with `info`, which its type does not say. */
interface Unpacked {
  readonly buffer: Buffer;
  readonly engine: Gunzip;
}

const throughPipe = 'gunzip --stdout FILE | ordeal check -';

/** Errors: `MALFORMED_HISTORY` when it is damaged, `HISTORY_TOO_LARGE`. */
export function unpack(path: string, packed: Buffer, maxOutputLength = bufferLimits.MAX_STRING_LENGTH): Buffer {
  try {
    const { buffer, engine } = gunzipSync(packed, { maxOutputLength, info: true }) as unknown as Unpacked;
    // Node takes a zero after a part for padding, and reads no further.
    if (packed.subarray(engine.bytesWritten).some(byte => byte !== 0)) throw new Error('it has zeros in the middle');
    return buffer;
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const details = { place: { file: path }, cause };
    if (code === 'ERR_BUFFER_TOO_LARGE') {
      throw new OrdealError('the compressed file is too large when it is unpacked', {
        ...details,
        code: 'HISTORY_TOO_LARGE',
        hint: `a plain history may have any size: ${throughPipe}`,
      });
    }
    throw new OrdealError(`the compressed file is corrupt: ${message}`, {
      ...details,
      code: 'MALFORMED_HISTORY',
      hint: code === 'Z_BUF_ERROR' ? `copy it again, or check what is left of it: ${throughPipe}` : null,
    });
  }
}
