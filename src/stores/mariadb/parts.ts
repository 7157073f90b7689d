/** The built-in support for MariaDB, and other stores with the MySQL protocol. */
import type { StoreParts } from '../store-parts.ts';
import { replicatedMysqlProtocol } from './client/primary.ts';
import { mysqlSignature } from './client/signature.ts';
import { tidbProtocol } from './client/tidb.ts';
import { mariadb } from './cluster/mariadb.ts';

export const parts: StoreParts = {
  clusters: [mariadb],
  protocols: [replicatedMysqlProtocol, tidbProtocol],
  signature: mysqlSignature,
  signatureRank: 3,
};
