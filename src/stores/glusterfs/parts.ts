/** The built-in support for GlusterFS, and other mounted file systems. */
import type { StoreParts } from '../store-parts.ts';
import { filesProtocol } from './client/files.ts';
import { glusterfs } from './cluster/glusterfs.ts';

export const parts: StoreParts = {
  clusters: [glusterfs],
  protocols: [filesProtocol],
};
