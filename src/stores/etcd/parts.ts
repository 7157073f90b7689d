/** The built-in support for etcd. */
import type { StoreParts } from '../store-parts.ts';
import { etcdProtocol } from './client/etcd.ts';
import { etcdSignature } from './client/signature.ts';
import { etcd } from './cluster/etcd.ts';

export const parts: StoreParts = {
  clusters: [etcd],
  protocols: [etcdProtocol],
  signature: etcdSignature,
  signatureRank: 9,
};
