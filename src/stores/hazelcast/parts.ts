/** The built-in support for Hazelcast. */
import type { StoreParts } from '../store-parts.ts';
import { hazelcastProtocol } from './client/hazelcast.ts';
import { hazelcastSignature } from './client/signature.ts';
import { hazelcast } from './cluster/hazelcast.ts';

export const parts: StoreParts = {
  clusters: [hazelcast],
  protocols: [hazelcastProtocol],
  signature: hazelcastSignature,
  signatureRank: 13,
};
