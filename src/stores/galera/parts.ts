/** The built-in support for Galera, which uses MariaDB's client and image. */
import type { StoreParts } from '../store-parts.ts';
import { galera } from './cluster/galera.ts';

export const parts: StoreParts = {
  clusters: [galera],
};
