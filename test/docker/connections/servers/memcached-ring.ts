import { memcachedRing } from '../../../../src/stores/memcached/cluster/memcached-ring.ts';
import type { SecuredServer } from '../secured-server.ts';
import { server as single } from './memcached.ts';

export const server: SecuredServer = { ...single, store: memcachedRing, nodes: 2 };
