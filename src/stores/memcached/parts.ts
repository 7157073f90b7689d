/** The built-in support for Memcached. */
import type { StoreParts } from '../store-parts.ts';
import { memcachedRingProtocol } from './client/memcached-ring.ts';
import { memcachedProtocol } from './client/memcached.ts';
import { memcachedSignature } from './client/signature.ts';
import { memcachedRing } from './cluster/memcached-ring.ts';
import { memcached } from './cluster/memcached.ts';

export const parts: StoreParts = {
  clusters: [memcached, memcachedRing],
  protocols: [memcachedProtocol, memcachedRingProtocol],
  signature: memcachedSignature,
  signatureRank: 12,
};
