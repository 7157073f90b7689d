/** The built-in support for MongoDB. */
import type { StoreParts } from '../store-parts.ts';
import { mongodbProtocol } from './client/mongodb.ts';
import { mongodbSignature } from './client/signature.ts';
import { mongodb } from './cluster/mongodb.ts';

export const parts: StoreParts = {
  clusters: [mongodb],
  protocols: [mongodbProtocol],
  signature: mongodbSignature,
  signatureRank: 4,
};
