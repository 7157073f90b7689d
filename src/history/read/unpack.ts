/**
 * Unpacks a compressed file in memory. One whose end is missing is damaged: no run writes such a file, not even one that is killed.
 *
 * How it can mislead: a small file may unpack to more than any memory holds, so there is a limit. It is that of a text in the
 * engine, so that no part of the result is too long to be shown in an error.
 */
import { constants as bufferLimits } from 'node:buffer';
import { gunzipSync } from 'node:zlib';
import { OrdealError } from '../../base/errors.ts';

/** Errors: `MALFORMED_HISTORY` when it is damaged, `HISTORY_TOO_LARGE`. */
export function unpack(path: string, packed: Buffer, maxOutputLength = bufferLimits.MAX_STRING_LENGTH): Buffer {
  try {
    return gunzipSync(packed, { maxOutputLength });
  } catch (error) {
    throw refused(path, error);
  }
}

function refused(path: string, cause: unknown): OrdealError {
  const place = { file: path };
  const { code, message } = cause as NodeJS.ErrnoException;
  if (code !== 'ERR_BUFFER_TOO_LARGE') {
    const hint =
      code === 'Z_BUF_ERROR'
        ? 'copy it again, or judge what is left of it: gunzip --stdout FILE | ordeal check -'
        : null;
    return new OrdealError(`the compressed file is damaged: ${message}`, {
      code: 'MALFORMED_HISTORY',
      hint,
      place,
      cause,
    });
  }
  return new OrdealError('the compressed file is too large when it is unpacked', {
    code: 'HISTORY_TOO_LARGE',
    hint: 'a plain history may have any size: gunzip --stdout FILE | ordeal check -',
    place,
    cause,
  });
}
