/** The built-in support for MinIO, and other S3 stores. */
import type { StoreParts } from '../store-parts.ts';
import { s3Protocol } from './client/s3.ts';
import { s3Signature } from './client/signature.ts';
import { minio } from './cluster/minio.ts';

export const parts: StoreParts = {
  clusters: [minio],
  protocols: [s3Protocol],
  signature: s3Signature,
  signatureRank: 15,
};
