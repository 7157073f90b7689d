/** The built-in support for Consul. */
import type { StoreParts } from '../store-parts.ts';
import { consulProtocol } from './client/consul.ts';
import { consulSignature } from './client/signature.ts';
import { consul } from './cluster/consul.ts';

export const parts: StoreParts = {
  clusters: [consul],
  protocols: [consulProtocol],
  signature: consulSignature,
  signatureRank: 10,
};
