/** The built-in support for FerretDB, which uses MongoDB's client. */
import type { StoreParts } from '../store-parts.ts';
import { ferretdb } from './cluster/ferretdb.ts';

export const parts: StoreParts = {
  clusters: [ferretdb],
};
