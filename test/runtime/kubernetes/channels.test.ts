import { PassThrough, Readable } from 'node:stream';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Channels } from '../../../src/runtime/kubernetes/channels.ts';

const sizes = fc.constantFrom(0, 1, 124, 125, 126, 65_534, 65_535, 70_000);

function frame(first: number, payload: Buffer): Buffer {
  const { length } = payload;
  const long = Buffer.alloc(8);
  long.writeUInt32BE(length, 4);
  const size = length < 126 ? [length] : length < 65_536 ? [126, ...long.subarray(6)] : [127, ...long];
  return Buffer.concat([Buffer.of(first, ...size), payload]);
}

test('each channel receives its bytes, however messages are fragmented and split', async () => {
  const messages = fc.array(fc.record({ channel: fc.nat(1), size: sizes, split: sizes }), { maxLength: 4 });
  await fc.assert(
    fc.asyncProperty(messages, fc.array(fc.nat(300)), async (all, cuts) => {
      const [sent, received] = [
        ['', ''],
        ['', ''],
      ];
      const frames = all.flatMap(({ channel, size, split }, index) => {
        const text = String(index).repeat(size);
        const payload = Buffer.concat([Buffer.of(channel), Buffer.from(text)]);
        sent[channel] += text;
        return [
          frame(0x02, payload.subarray(0, split)),
          frame(0x8a, Buffer.of(1)),
          frame(0x80, payload.subarray(split)),
        ];
      });
      const wire = Buffer.concat(frames);
      const chunks = [0, ...cuts]
        .toSorted((a, b) => a - b)
        .map((at, index, each) => wire.subarray(at, each[index + 1]));
      await new Channels(Readable.from(chunks) as never).receive(
        (channel, data) => (received[channel] += data.toString()),
      );
      expect(received).toEqual(sent);
    }),
  );
});

test.each([1, 124, 125, 65_534, 65_535, 140_000])('%i bytes are sent in masked frames', size => {
  const socket = new PassThrough({ highWaterMark: 1e6 });
  const data = Buffer.alloc(size, 'abcdefg');
  new Channels(socket).send(4, data);
  const parts: Uint8Array[] = [];
  while (socket.readableLength > 0) {
    const short = socket.read(2)[1] - 0x80;
    const length = short === 126 ? socket.read(2).readUInt16BE() : short;
    const mask = socket.read(4);
    const payload = socket.read(length).map((byte, at) => byte ^ mask[at % 4]);
    expect(payload[0]).toBe(4);
    parts.push(payload.subarray(1));
  }
  expect(Buffer.concat(parts).equals(data)).toBe(true);
});
