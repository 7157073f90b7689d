import { constants } from 'node:buffer';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Lines } from '../../../src/history/read/json-lines/lines.ts';
import { unpack } from '../../../src/history/read/unpack.ts';

test('a compressed file that unpacks to more than there is room for is refused', () => {
  const packed = gzipSync(Buffer.alloc(100_000));
  expect(unpack('history.gz', packed, 100_000)).toHaveLength(100_000);
  expect(() => unpack('history.gz', packed, 99_999)).toThrow(
    expect.objectContaining({ code: 'HISTORY_TOO_LARGE', exit: 64, place: { file: 'history.gz' } }),
  );
});

test('a line that is longer than any text is refused as malformed', () => {
  const lines = new Lines();
  lines.feed({ bytes: Buffer.alloc(constants.MAX_STRING_LENGTH + 1), final: true });
  lines.next();
  expect(() => lines.object()).toThrow(expect.objectContaining({ name: 'Malformed' }));
});
