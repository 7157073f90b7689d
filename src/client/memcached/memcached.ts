/**
 * The text protocol of memcached, spoken to one server.
 */
import { z } from 'zod';
import { passwordWithoutUser } from '../connection-spec.ts';
import { portOf, type Protocol } from '../protocol.ts';
import { memcachedClient } from './client.ts';
import { openConnection } from './connection.ts';

export const memcachedPort = 11_211;

export const memcachedProtocol = {
  name: 'memcached',
  summary: 'memcached, over its text protocol; a cas reads the token first',
  settings: z.strictObject({}),
  workloads: () => ['lin-kv'],
  ports: [memcachedPort],
  connectionKeys: ['user', 'password', 'tls'],
  connectionProblem: passwordWithoutUser,
  async ready(context) {
    using _ = await openConnection(portOf(context, memcachedPort));
    return null;
  },
  connect: async context => memcachedClient(await openConnection(portOf(context, memcachedPort))),
} satisfies Protocol;
