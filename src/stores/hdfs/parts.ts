/** The built-in support for HDFS. */
import type { StoreParts } from '../store-parts.ts';
import { webhdfsSignature } from './client/signature.ts';
import { webHdfsProtocol } from './client/webhdfs.ts';
import { hdfs } from './cluster/hdfs.ts';

export const parts: StoreParts = {
  clusters: [hdfs],
  protocols: [webHdfsProtocol],
  signature: webhdfsSignature,
  signatureRank: 14,
};
