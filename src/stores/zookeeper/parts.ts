/** The built-in support for ZooKeeper. */
import type { StoreParts } from '../store-parts.ts';
import { zookeeperSignature } from './client/signature.ts';
import { zooKeeperProtocol } from './client/zookeeper.ts';
import { zooKeeper } from './cluster/zookeeper.ts';

export const parts: StoreParts = {
  clusters: [zooKeeper],
  protocols: [zooKeeperProtocol],
  signature: zookeeperSignature,
  signatureRank: 11,
};
