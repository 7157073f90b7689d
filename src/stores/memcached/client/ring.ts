/**
 * Consistent hashing as memcached's clients do it (ketama): every server has many points on a circle, and a key belongs to the
 * server of the first point that follows its own.
 *
 * A server that leaves takes only its own points with it. So its keys are spread over the others, and no other key moves.
 *
 * Source: `update_continuum` in libmemcached/hosts.cc of libmemcached 1.0.18.
 */
import { createHash } from 'node:crypto';

export interface Point {
  /** Where it is on the circle, as an unsigned 32-bit number. */
  readonly at: number;
  readonly server: string;
}

const digestsPerServer = 40;
const pointsPerDigest = 4;

/** The points of all servers, in the order of the circle. */
export function ringOf(servers: readonly string[]): readonly Point[] {
  const points = servers.flatMap(server =>
    Array.from({ length: digestsPerServer * pointsPerDigest }, (_, index): Point => {
      const digest = md5(`${server}-${Math.floor(index / pointsPerDigest)}`);
      return { at: digest.readUInt32LE((index % pointsPerDigest) * 4), server };
    }),
  );
  return points.toSorted((left, right) => left.at - right.at);
}

/** The server that a key belongs to as long as only these are in use; null when there is none. */
export function ownerOf(key: string, ring: readonly Point[], inUse: readonly string[]): string | null {
  const at = md5(key).readUInt32LE();
  const points = ring.filter(({ server }) => inUse.includes(server));
  return (points.find(point => point.at >= at) ?? points[0])?.server ?? null;
}

function md5(text: string): Buffer {
  return createHash('md5').update(text).digest();
}
