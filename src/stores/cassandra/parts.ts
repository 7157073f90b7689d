/** The built-in support for Cassandra. */
import type { StoreParts } from '../store-parts.ts';
import { cassandraProtocol } from './client/cassandra.ts';
import { cassandraSignature } from './client/signature.ts';
import { cassandra } from './cluster/cassandra.ts';

export const parts: StoreParts = {
  clusters: [cassandra],
  protocols: [cassandraProtocol],
  signature: cassandraSignature,
  signatureRank: 6,
};
