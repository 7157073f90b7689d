/**
 * Decompresses the records of a batch. Codecs that Node lacks come from optional packages, loaded on first use.
 */
import { gunzipSync } from 'node:zlib';
import { driver } from '../driver.ts';
import { ProtocolError } from '../socket-connection.ts';
import { Reader } from '../wire.ts';

type Codec = (data: Buffer) => Buffer;

const snappyBlock = fromPackage('snappyjs', 'uncompress');

/** Indexed by the codec number in the attributes of a batch. */
const codecs: readonly Codec[] = [
  data => data,
  gunzipSync,
  snappy,
  fromPackage('lz4js', 'decompress'),
  fromPackage('fzstd', 'decompress'),
];

export function decompress(codecNumber: number, data: Buffer): Buffer {
  const codec = codecs[codecNumber];
  if (!codec) throw new ProtocolError(`unknown compression codec ${codecNumber}`);
  return codec(data);
}

const snappyJavaMagic = Buffer.from('\x82SNAPPY\0', 'latin1');

/** Java writes a magic number, two version numbers and length-prefixed blocks. Anything else is one raw block. */
function snappy(data: Buffer): Buffer {
  if (!data.subarray(0, snappyJavaMagic.length).equals(snappyJavaMagic)) return snappyBlock(data);
  const reader = new Reader(data.subarray(snappyJavaMagic.length + 4 + 4));
  const blocks: Buffer[] = [];
  while (reader.left > 0) blocks.push(snappyBlock(reader.bytes()));
  return Buffer.concat(blocks);
}

function fromPackage(name: string, method: 'decompress' | 'uncompress'): Codec {
  type Library = Record<typeof method, (data: Buffer) => Uint8Array>;
  let library: Library | undefined;
  return data => {
    library ??= driver(name) as Library;
    return Buffer.from(library[method](data));
  };
}
