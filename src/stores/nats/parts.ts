/** The built-in support for NATS. */
import type { StoreParts } from '../store-parts.ts';
import { natsProtocol } from './client/nats.ts';
import { natsSignature } from './client/signature.ts';
import { nats } from './cluster/nats.ts';

export const parts: StoreParts = {
  clusters: [nats],
  protocols: [natsProtocol],
  signature: natsSignature,
  signatureRank: 8,
};
