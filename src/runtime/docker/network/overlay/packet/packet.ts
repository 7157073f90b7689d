/**
 * What the hub reads in an IPv4 packet, and the one way in which it changes one.
 *
 * The overlay is one /24: three bytes of an address tell whether it is in the overlay, and the fourth, the *host*,
 * which member has it. So routing a packet means reading a few bytes of its header, without allocating anything.
 *
 * How it can mislead: checksums are not checked here. That is up to the receiver, which must notice what was corrupted.
 */
import { isIPv4 } from 'node:net';
import { assert } from '../../../../../base/assert.ts';
import type { Random } from '../../../../../base/random.ts';

/** The length of an IPv4 header without options. */
export const headerBytes = 20;

const sourceOffset = 12;
const destinationOffset = 16;

/** The first three bytes of an address as one number. */
export type Prefix = number;

export function addressBytes(address: string): readonly [number, number, number, number] {
  assert(isIPv4(address), `"${address}" is not an IPv4 address`);
  return address.split('.').map(Number) as [number, number, number, number];
}

export function prefixOf(address: string): Prefix {
  const [first, second, third] = addressBytes(address);
  return (first << 16) | (second << 8) | third;
}

export function hostOf(address: string): number {
  return addressBytes(address)[3];
}

/** Whether this is an IPv4 packet that is long enough to have addresses. */
export function isReadable(packet: Buffer): boolean {
  return packet.length >= headerBytes && (packet[0] as number) >> 4 === 4;
}

export function protocolOf(packet: Buffer): number {
  return packet[9] as number;
}

/** The destination and source port of TCP and UDP. None for other protocols, and for fragments after the first. */
export function portsOf(packet: Buffer): readonly number[] {
  const at = 4 * ((packet[0] as number) & 15);
  const hasPorts = [6, 17].includes(protocolOf(packet)) && (packet.readUInt16BE(6) & 0x1fff) === 0;
  return hasPorts && packet.length >= at + 4 ? [packet.readUInt16BE(at + 2), packet.readUInt16BE(at)] : [];
}

export function sourcePrefix(packet: Buffer): Prefix {
  return packet.readUIntBE(sourceOffset, 3);
}

export function sourceHost(packet: Buffer): number {
  return packet[sourceOffset + 3] as number;
}

export function destinationPrefix(packet: Buffer): Prefix {
  return packet.readUIntBE(destinationOffset, 3);
}

export function destinationHost(packet: Buffer): number {
  return packet[destinationOffset + 3] as number;
}

/**
 * A copy with one flipped bit and unchanged checksums. The first byte is spared: a TUN device refuses a packet without
 * a version, and the process that writes to it would end.
 */
export function withFlippedBit(packet: Buffer, random: Random): Buffer {
  const copy = Buffer.from(packet);
  const bit = random.integer(8, 8 * copy.length - 1);
  copy[bit >> 3] = (copy[bit >> 3] as number) ^ (1 << (bit & 7));
  return copy;
}
