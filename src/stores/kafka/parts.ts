/** The built-in support for Kafka. */
import type { StoreParts } from '../store-parts.ts';
import { kafkaProtocol } from './client/kafka.ts';
import { kafkaSignature } from './client/signature.ts';
import { kafka } from './cluster/kafka.ts';

export const parts: StoreParts = {
  clusters: [kafka],
  protocols: [kafkaProtocol],
  signature: kafkaSignature,
  signatureRank: 5,
};
